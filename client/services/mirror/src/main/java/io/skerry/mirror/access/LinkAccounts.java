package io.skerry.mirror.access;

import io.skerry.client.admin.MirrorLink;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkRows;
import io.skerry.mirror.link.StateFiles;
import io.skerry.proto.types.AccountId;
import io.skerry.proto.types.AccountIdMap;
import io.skerry.proto.types.AccountIdMap.Flow;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.PosixId;
import io.skerry.sync.AccountTranslation;
import io.skerry.sync.Side;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/// Translates owners and ACL entries between the sides of a link. The common form is the decimal ID
/// at the local side. Thread-safe.
///
/// The translation of an ID without an account changes when the target gives that ID to one of its
/// own. The link's directory therefore records the translations that rounds have used.
public final class LinkAccounts {
  private static final String FILE = "account-ids";
  private static final int MAX_RECORDED = 100_000;

  private record Name(Side side, boolean isGroup, String name) {}

  private record Id(Side side, boolean isGroup, int id) {}

  private record Translation(boolean isGroup, int local, int remote) {}

  private record Direction(Side source, Flow flow) {}

  private record Accounts(
      Direction direction,
      Map<Name, Integer> ids,
      Set<Id> taken,
      AccountIdMap toRemote,
      AccountIdMap toLocal) {}

  private final Link link;
  private final Runnable exchange;
  private final Object loading = new Object();
  private final AtomicBoolean outdated = new AtomicBoolean();
  private final Set<Translation> used = ConcurrentHashMap.newKeySet();
  private volatile Optional<Accounts> loaded = Optional.empty();

  // Only the thread that runs the rounds uses these.
  private Optional<Set<Translation>> recorded = Optional.empty();
  private Set<Translation> replaced = Set.of();

  /// @param exchange imports the accounts that were created meanwhile
  LinkAccounts(Link link, Runnable exchange) {
    this.link = link;
    this.exchange = exchange;
  }

  /// Makes the next translation read the accounts again.
  void invalidate() {
    outdated.set(true);
  }

  private Direction direction() {
    LinkRows rows = link.rows();
    Flow otherwise = rows.local().role() == Role.PEER ? Flow.BOTH_WAYS : Flow.NONE;
    return rows.find(Role.REPLICA)
        .map(replica -> new Direction(replica.other(), Flow.TO_TARGET))
        .orElse(new Direction(Side.LOCAL, otherwise));
  }

  private Accounts current() throws SkerryException {
    Optional<Accounts> known =
        loaded.filter(it -> !outdated.get() && it.direction().equals(direction()));
    return known.isPresent() ? known.get() : load();
  }

  private Accounts load() throws SkerryException {
    synchronized (loading) {
      Direction direction = direction();
      if (outdated.getAndSet(false)
          || loaded.filter(it -> it.direction().equals(direction)).isEmpty()) {
        try {
          loaded = Optional.of(read(direction));
        } catch (SkerryException e) {
          invalidate();
          throw e;
        }
      }
      return loaded.orElseThrow();
    }
  }

  private Accounts read(Direction direction) throws SkerryException {
    Side source = direction.source();
    Map<Name, Integer> ids = new HashMap<>();
    Set<Id> taken = new HashSet<>();
    List<List<AccountId>> lists = new ArrayList<>();
    for (Side side : List.of(source, source.other())) {
      MirrorLink row = link.on(side).row();
      lists.add(link.on(side).access().accountIds(row.namespace(), row.id()));
      for (AccountId account : lists.getLast()) {
        ids.put(new Name(side, account.isGroup(), account.name()), account.id());
        taken.add(new Id(side, account.isGroup(), account.id()));
      }
    }
    AccountIdMap map = AccountIdMap.between(lists.getFirst(), lists.getLast(), direction.flow());
    AccountIdMap toRemote = source == Side.LOCAL ? map : map.inverse();
    return new Accounts(direction, ids, taken, toRemote, toRemote.inverse());
  }

  /// Returns the translation for one side.
  public AccountTranslation on(Side side) {
    return new AccountTranslation() {
      @Override
      public String toCommon(boolean isGroup, String name, OptionalInt id) throws SkerryException {
        int own = resolve(new Name(side, isGroup, name), id);
        int local = side == Side.LOCAL ? own : current().toLocal().id(isGroup, own);
        if (new Direction(side, Flow.TO_TARGET).equals(direction()) && used.size() < MAX_RECORDED) {
          used.add(new Translation(isGroup, local, current().toRemote().id(isGroup, local)));
        }
        return Integer.toUnsignedString(local);
      }

      @Override
      public String fromCommon(boolean isGroup, String common) {
        int local = Integer.parseUnsignedInt(common);
        return side == Side.LOCAL
            ? common
            : Integer.toUnsignedString(loaded.orElseThrow().toRemote().id(isGroup, local));
      }
    };
  }

  /// An account that is newer than the translation must be imported first: the other side may have
  /// given its ID to another account.
  private int resolve(Name name, OptionalInt id) throws SkerryException {
    Accounts accounts = current();
    OptionalInt number = PosixId.parse(name.name());
    if (number.isPresent()) {
      return number.getAsInt();
    }
    Optional<Integer> known = find(accounts, name, id);
    if (known.isEmpty()) {
      exchange.run();
      known = find(current(), name, id);
    }
    if (known.isEmpty()) {
      invalidate();
      known = find(current(), name, id);
    }
    return known.orElseThrow(
        () -> SkerryException.of(ErrorCode.STALE, "the account " + name.name()));
  }

  private static Optional<Integer> find(Accounts accounts, Name name, OptionalInt id) {
    return id.isPresent()
        ? Optional.of(id.getAsInt())
            .filter(it -> accounts.taken().contains(new Id(name.side(), name.isGroup(), it)))
        : Optional.ofNullable(accounts.ids().get(name));
  }

  /// Returns whether an earlier round gave files an ID that is now wrong, so that the next must
  /// compare all files.
  public boolean hasReplacedIds() throws IOException {
    AccountIdMap map = current().toRemote();
    if (recorded.isEmpty()) {
      recorded = Optional.of(readRecorded());
      used.addAll(recorded.get());
    }
    replaced =
        used.stream()
            .filter(it -> map.id(it.isGroup(), it.local()) != it.remote())
            .collect(Collectors.toSet());
    return !replaced.isEmpty();
  }

  /// Records the translations of a round that [#hasReplacedIds] preceded.
  public void roundEnded(boolean complete) throws IOException {
    if (complete) {
      used.removeAll(replaced);
    }
    Set<Translation> all = Set.copyOf(used);
    if (!recorded.equals(Optional.of(all))) {
      StateFiles.write(
          link.directory().path().resolve(FILE),
          all.stream()
              .map(it -> (it.isGroup() ? "g " : "u ") + it.local() + ' ' + it.remote() + '\n')
              .collect(Collectors.joining()));
      recorded = Optional.of(all);
    }
  }

  /// Skips damaged lines. Verification finds what they would have revealed.
  private Set<Translation> readRecorded() throws IOException {
    Path file = link.directory().path().resolve(FILE);
    List<String> lines =
        Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
    return lines.stream()
        .filter(line -> line.matches("[gu]( -?[0-9]{1,10}){2}"))
        .map(line -> line.split(" ", -1))
        .map(it ->
            new Translation(
                it[0].equals("g"), (int) Long.parseLong(it[1]), (int) Long.parseLong(it[2])))
        .collect(Collectors.toSet());
  }
}
