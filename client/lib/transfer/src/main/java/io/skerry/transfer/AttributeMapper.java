package io.skerry.transfer;

import io.skerry.client.AclEntry;
import io.skerry.client.AclEntry.Tag;
import io.skerry.client.DefaultAcl;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.Restrictions;
import io.skerry.transfer.TransferSettings.Flag;
import io.skerry.transfer.store.Accounts;
import io.skerry.transfer.store.Entry;
import io.skerry.transfer.store.Losses;
import io.skerry.transfer.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Derives the attributes of a copy from those of its source. Thread-safe.
///
/// Accounts are matched by name, and ACL entries without a match are dropped. Only in an exact copy
/// does an account keep its ID instead, as in rsync. Unlike in rsync, an ACL never passes that way
/// to a different named account.
final class AttributeMapper {
  /// Discards the reports about attributes that are only compared, or not applied.
  static final Losses IGNORE = message -> {};

  private static final int SET_ID = 06000;
  private static final int SETGID = 02000;
  private static final int STICKY = 01000;
  private static final Comparator<AclEntry> ACL_ORDER =
      Comparator.comparing(AclEntry::tag)
          .thenComparingInt(entry -> entry.name().length())
          .thenComparing(AclEntry::name);

  private final Store from;
  private final Store to;
  private final TransferSettings settings;

  /// Whether IDs mean the same in both stores, or the user has asked to keep them.
  private final boolean exact;

  private final Set<String> reportedAccounts = ConcurrentHashMap.newKeySet();
  private final Map<String, Account> users = new ConcurrentHashMap<>();
  private final Map<String, Account> groups = new ConcurrentHashMap<>();

  /// @param id the decimal ID at the target
  /// @param conflict a description, if that ID does not stand for the same account there
  private record Account(String id, Optional<String> conflict) {}

  AttributeMapper(Store from, Store to, TransferSettings settings) {
    this.from = from;
    this.to = to;
    this.settings = settings;
    exact = from.equals(to) || settings.has(Flag.OWNERS) || settings.has(Flag.NUMERIC_IDS);
  }

  /// @param directory the [Store#inheritance] of the copy's directory
  /// @param imposed restrictions beyond those of the source
  /// @param warnings told about intentional differences
  /// @param losses told about an ACL that cannot be translated
  EntryAttributes forCopyOf(
      Entry source,
      Optional<EntryAttributes> directory,
      Restrictions imposed,
      Losses warnings,
      Losses losses)
      throws IOException {
    EntryAttributes own = source.attributes(warnings);
    if (source.isSymbolicLink()) {
      return withoutInheritance(source, own, warnings, losses);
    }
    Restrictions restrictions = restrictions(own).and(imposed);
    EntryAttributes result =
        directory.isEmpty() || restrictions.isPrivate()
            ? withoutInheritance(source, own, warnings, losses)
            : inherited(source, own, directory.get(), warnings);
    return to.supportsShares() ? restrictions.applyTo(result) : result;
  }

  /// Returns the attributes that a copy gets where nothing else applies, for a comparison.
  EntryAttributes forCopyOf(Entry source, Restrictions imposed) throws IOException {
    return forCopyOf(source, Optional.empty(), imposed, IGNORE, IGNORE);
  }

  /// Returns the restrictions of an entry of the source store, with the target's IDs.
  Restrictions restrictions(EntryAttributes own) throws IOException {
    Restrictions all = Restrictions.of(own);
    return new Restrictions(all.isPrivate(), known(all.exclusions()));
  }

  /// Returns the restrictions of an entry of the target store, with IDs.
  Restrictions restrictionsOfCopy(EntryAttributes actual) throws IOException {
    return Restrictions.of(actual.withAcls(withIds(actual.acl()), List.of()));
  }

  private EntryAttributes inherited(
      Entry source, EntryAttributes own, EntryAttributes directory, Losses warnings)
      throws IOException {
    DefaultAcl defaults = new DefaultAcl(withIds(directory.defaultAcl()));
    int umask = own.fromUmask() ? 077 : from.umask();
    EntryAttributes inherited =
        defaults
            .restrictedBy(known(own.acl()))
            .inherit(DefaultAcl.creationMode(own.mode(), source.isDirectory(), umask));
    // Grants are the default ACL's to decide, so only a denial can be lost.
    warnOfDropped(
        source,
        unknown(own.acl()).stream().filter(entry -> (entry.permissions() & 4) == 0).toList(),
        warnings);
    EntryAttributes result = own.withOwners(Optional.empty(), Optional.empty());
    return source.isDirectory()
        ? result
            .withMode(inherited.mode() | (own.mode() & STICKY) | (directory.mode() & SETGID))
            .withAcls(inherited.acl(), defaults.restrictedBy(known(own.defaultAcl())).entries())
        : result.withMode(inherited.mode()).withAcls(inherited.acl(), List.of());
  }

  /// Returns the named entries whose accounts the target has, with their IDs there.
  private List<AclEntry> known(List<AclEntry> acl) throws IOException {
    List<AclEntry> result = new ArrayList<>();
    for (AclEntry entry : acl) {
      if (entry.tag().isNamed()) {
        Account account = account(entry.tag() == Tag.USER, entry.name());
        if (account.conflict().isEmpty()) {
          result.add(new AclEntry(entry.tag(), account.id(), entry.permissions()));
        }
      }
    }
    return result;
  }

  /// Returns the named entries whose accounts the target lacks.
  private List<AclEntry> unknown(List<AclEntry> acl) throws IOException {
    List<AclEntry> result = new ArrayList<>();
    for (AclEntry entry : acl) {
      if (entry.tag().isNamed()
          && account(entry.tag() == Tag.USER, entry.name()).conflict().isPresent()) {
        result.add(entry);
      }
    }
    return result;
  }

  /// Warns once per account, because the entries of a tree tend to name the same ones.
  private void warnOfDropped(Entry source, List<AclEntry> dropped, Losses warnings)
      throws IOException {
    for (AclEntry entry : dropped) {
      boolean user = entry.tag() == Tag.USER;
      String reason =
          (user ? "user " : "group ") + account(user, entry.name()).conflict().orElseThrow();
      if (!warnings.equals(IGNORE) && reportedAccounts.add(reason)) {
        warnings.report(source.path() + ": " + reason + ", so its ACL entries are not copied");
      }
    }
  }

  /// Replaces the names in an ACL of the target with IDs.
  private List<AclEntry> withIds(List<AclEntry> acl) throws IOException {
    List<AclEntry> result = new ArrayList<>();
    for (AclEntry entry : acl) {
      Accounts accounts = entry.tag() == Tag.USER ? to.users() : to.groups();
      String id =
          entry.tag().isNamed() ? Integer.toUnsignedString(idOf(accounts, entry.name())) : "";
      result.add(new AclEntry(entry.tag(), id, entry.permissions()));
    }
    return result;
  }

  private EntryAttributes withoutInheritance(
      Entry source, EntryAttributes own, Losses warnings, Losses losses) throws IOException {
    EntryAttributes attributes =
        settings.has(Flag.NO_ACLS)
            ? own.withMode(FileAcls.modeWithoutAcl(own.mode(), own.acl()))
                .withAcls(List.of(), List.of())
            : own;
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
    if (!exact && !source.isSymbolicLink()) {
      attributes = restrict(source, attributes.withMode(mode), warnings);
      mode = attributes.mode();
    }
    List<AclEntry> acl = translate(source, attributes.acl(), losses);
    return attributes
        .withAcls(acl, translate(source, attributes.defaultAcl(), losses))
        .withMode(acl.isEmpty() ? FileAcls.modeWithoutAcl(mode, attributes.acl()) : mode);
  }

  /// Drops the ACL entries that the target has no account for, without widening anyone's access,
  /// and applies the target's umask unless the permissions are complete and the caller's own.
  private EntryAttributes restrict(Entry source, EntryAttributes own, Losses warnings)
      throws IOException {
    List<AclEntry> dropped = unknown(own.acl());
    List<AclEntry> droppedDefaults = unknown(own.defaultAcl());
    if (dropped.isEmpty() && droppedDefaults.isEmpty() && from.owns(source)) {
      return own;
    }
    warnOfDropped(source, dropped, warnings);
    warnOfDropped(source, droppedDefaults, warnings);
    int allowed = ~(to.umaskOfImports() & 077);
    List<AclEntry> defaults =
        droppedDefaults.isEmpty() ? limit(own.defaultAcl(), allowed) : List.of();
    // Linux ignores an ACL whose mask is empty, and with it the denials.
    if (known(own.acl()).isEmpty() || (own.mode() & allowed & 070) == 0) {
      return own.withMode(FileAcls.modeWithoutAcl(own.mode(), own.acl()) & allowed)
          .withAcls(List.of(), defaults);
    }
    // A dropped user may be in any group, and any dropped account falls into the other class.
    int fallback = FileAcls.modeWithoutAcl(own.mode(), dropped);
    int mode = (fallback | (own.mode() & 070)) & allowed;
    List<AclEntry> acl = new ArrayList<>();
    for (AclEntry entry : own.acl()) {
      if (!dropped.contains(entry)) {
        boolean group = entry.tag() == Tag.OWNING_GROUP || entry.tag() == Tag.GROUP;
        acl.add(group ? limit(entry, fallback >> 3) : entry);
      }
    }
    return own.withMode(mode).withAcls(limit(acl, mode), defaults);
  }

  /// Returns an ACL whose group and other classes do not exceed those of `mode`.
  private static List<AclEntry> limit(List<AclEntry> acl, int mode) {
    Tag group = acl.stream().anyMatch(it -> it.tag() == Tag.MASK) ? Tag.MASK : Tag.OWNING_GROUP;
    return acl.stream()
        .map(it -> it.tag() == group ? limit(it, mode >> 3) : it)
        .map(it -> it.tag() == Tag.OTHER ? limit(it, mode) : it)
        .toList();
  }

  private static AclEntry limit(AclEntry entry, int permissions) {
    return new AclEntry(entry.tag(), entry.name(), entry.permissions() & permissions);
  }

  /// Returns whether `copy` has the permissions, xattrs and owners that a new copy would get.
  ///
  /// @param shared whether `copy` would keep its permissions and its other xattrs
  boolean matches(Entry source, Restrictions imposed, Entry copy, boolean shared)
      throws IOException {
    EntryAttributes wanted = forCopyOf(source, imposed);
    EntryAttributes actual = copy.attributes(IGNORE);
    if (to.supportsShares() && !restrictionsOfCopy(actual).includes(Restrictions.of(wanted))) {
      return false;
    }
    boolean hasXattrs =
        wanted.xattrs().entrySet().stream()
            .allMatch(
                xattr -> Arrays.equals(xattr.getValue(), actual.xattrs().get(xattr.getKey())));
    if (!source.hasMode() || !copy.hasMode()) {
      return hasXattrs;
    }
    if (shared) {
      return hasXattrs && (((wanted.mode() ^ actual.mode()) & 0100) == 0 || !to.controls(copy));
    }
    return hasXattrs
        && wanted.mode() == actual.mode()
        && Set.copyOf(withIds(actual.acl())).equals(Set.copyOf(wanted.acl()))
        && (wanted.owner().isEmpty()
            || (wanted.owner().equals(actual.owner()) && wanted.group().equals(actual.group())))
        && wanted.xattrs().size() == actual.xattrs().size();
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
        (exact && id == 0) || settings.has(Flag.NUMERIC_IDS) ? Optional.empty() : source.name(id);
    if (name.isEmpty()) {
      return new Account(number, exact ? Optional.empty() : Optional.of(number + " has no name"));
    }
    Optional<Integer> sameName = target.id(name.get());
    if (sameName.isPresent()) {
      return new Account(Integer.toUnsignedString(sameName.get()), Optional.empty());
    }
    if (!exact) {
      return new Account(number, Optional.of(name.get() + " is unknown at the target"));
    }
    return new Account(
        number,
        target
            .name(id)
            .map(other ->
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
