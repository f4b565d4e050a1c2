package io.skerry.transfer;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.store.Accounts;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Losses;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Derives the attributes of a copy from those of its source. Thread-safe.
///
/// As in rsync, an account is matched by name, and keeps its ID if the target has no such name.
/// Unlike in rsync, an ACL never passes that way to a different named account.
final class AttributeMapper {
  private static final int SET_ID = 06000;
  private static final Losses IGNORE = message -> {};
  private static final Comparator<AclEntry> ACL_ORDER =
      Comparator.comparing(AclEntry::tag)
          .thenComparingInt(entry -> entry.name().length())
          .thenComparing(AclEntry::name);

  private final Store from;
  private final Store to;
  private final TransferSettings settings;
  private final Map<String, Account> users = new ConcurrentHashMap<>();
  private final Map<String, Account> groups = new ConcurrentHashMap<>();

  /// @param id the decimal ID at the target
  /// @param conflict a description, if that ID belongs to another account there
  private record Account(String id, Optional<String> conflict) {}

  AttributeMapper(Store from, Store to, TransferSettings settings) {
    this.from = from;
    this.to = to;
    this.settings = settings;
  }

  /// @param warnings told about intentional differences
  /// @param losses told about an ACL that cannot be translated
  EntryAttributes forCopyOf(Entry source, Losses warnings, Losses losses) throws IOException {
    EntryAttributes attributes = source.attributes(warnings);
    int mode = attributes.mode();
    if (settings.has(Flag.OWNERS)) {
      Account owner = account(true, attributes.owner().orElseThrow());
      Account group = account(false, attributes.group().orElseThrow());
      attributes = attributes.withOwners(Optional.of(owner.id()), Optional.of(group.id()));
      owner
          .conflict()
          .or(group::conflict)
          .ifPresent(
              conflict -> warnings.report(source.path() + ": owner kept by ID: " + conflict));
    } else {
      attributes = attributes.withOwners(Optional.empty(), Optional.empty());
      if (source.isRegular() && (mode & SET_ID) != 0) {
        // These bits would run the program with the privileges of the copy's new owner.
        mode &= ~SET_ID;
        warnings.report(
            source.path() + ": setuid and setgid bits are copied only together with the owner");
      }
    }
    List<AclEntry> acl = translate(source, attributes.acl(), losses);
    return attributes
        .withAcls(acl, translate(source, attributes.defaultAcl(), losses))
        .withMode(acl.isEmpty() ? FileAcls.modeWithoutAcl(mode, attributes.acl()) : mode);
  }

  /// Returns whether `copy` has the permissions, xattrs and owners that a new copy would get.
  boolean matches(Entry source, Entry copy) throws IOException {
    EntryAttributes wanted = forCopyOf(source, IGNORE, IGNORE);
    EntryAttributes actual = copy.attributes(IGNORE);
    Set<AclEntry> acl = new HashSet<>();
    for (AclEntry entry : actual.acl()) {
      Accounts accounts = entry.tag() == Tag.USER ? to.users() : to.groups();
      String id =
          entry.tag().isNamed() ? Integer.toUnsignedString(idOf(accounts, entry.name())) : "";
      acl.add(new AclEntry(entry.tag(), id, entry.permissions()));
    }
    return wanted.mode() == actual.mode()
        && acl.equals(Set.copyOf(wanted.acl()))
        && (wanted.owner().isEmpty()
            || (wanted.owner().equals(actual.owner()) && wanted.group().equals(actual.group())))
        && wanted.xattrs().size() == actual.xattrs().size()
        && wanted.xattrs().entrySet().stream()
            .allMatch(
                xattr -> Arrays.equals(xattr.getValue(), actual.xattrs().get(xattr.getKey())));
  }

  /// Returns the ACL with the target's IDs, or an empty list if it cannot be translated.
  private List<AclEntry> translate(Entry source, List<AclEntry> acl, Losses losses)
      throws IOException {
    List<AclEntry> result = new ArrayList<>();
    for (AclEntry entry : acl) {
      if (!entry.tag().isNamed()) {
        result.add(entry);
        continue;
      }
      Account account = account(entry.tag() == Tag.USER, entry.name());
      if (account.conflict().isPresent()) {
        losses.report(source.path() + ": cannot preserve the ACL: " + account.conflict().get());
        return List.of();
      }
      result.add(new AclEntry(entry.tag(), account.id(), entry.permissions()));
    }
    result.sort(ACL_ORDER);
    return result;
  }

  private Account account(boolean user, String nameOrId) throws IOException {
    Map<String, Account> cache = user ? users : groups;
    Account account = cache.get(nameOrId);
    if (account == null) {
      account =
          user
              ? match(from.users(), to.users(), nameOrId)
              : match(from.groups(), to.groups(), nameOrId);
      cache.put(nameOrId, account);
    }
    return account;
  }

  private Account match(Accounts source, Accounts target, String nameOrId) throws IOException {
    int id = idOf(source, nameOrId);
    String number = Integer.toUnsignedString(id);
    Optional<String> name =
        id == 0 || settings.has(Flag.NUMERIC_IDS) ? Optional.empty() : source.name(id);
    if (name.isEmpty()) {
      return new Account(number, Optional.empty());
    }
    Optional<Integer> sameName = target.id(name.get());
    if (sameName.isPresent()) {
      return new Account(Integer.toUnsignedString(sameName.get()), Optional.empty());
    }
    return new Account(
        number,
        target
            .name(id)
            .map(
                other ->
                    name.get()
                        + " is unknown at the target, where ID "
                        + number
                        + " belongs to "
                        + other));
  }

  private static int idOf(Accounts accounts, String nameOrId) throws IOException {
    return Character.isDigit(nameOrId.charAt(0))
        ? Integer.parseUnsignedInt(nameOrId)
        : accounts.id(nameOrId).orElseThrow(() -> new IOException("unknown account " + nameOrId));
  }
}
