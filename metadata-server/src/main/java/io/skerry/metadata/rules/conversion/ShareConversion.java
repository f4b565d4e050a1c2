package io.skerry.metadata.rules.conversion;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.permission.LinkScope;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The progress of one namespace's conversion, which counters in its data group record.
///
/// @param state reader of that group
/// @param namespace as that group has it
public record ShareConversion(StateReader state, Namespace namespace) {

  private static final int PASS_SHIFT = 48;

  /// The longest that a lagging mirror link delays the end of the conversion.
  private static final long MAX_MIRROR_WAIT_MILLIS = TimeUnit.MINUTES.toMillis(10);

  /// The scans, in order. The numbers are persisted.
  private static final int FIRST_PASS = 0;

  /// Finds the inodes that clients created behind the first pass, with IDs that they had reserved.
  private static final int SECOND_PASS = 1;

  private static final int TOMBSTONES = 2;
  private static final int DELETED_DIRECTORIES = 3;
  private static final int DONE = 4;

  /// Returns whether this cluster converts the namespace. A replica receives the result instead.
  public boolean isAllowed() {
    return state.hasFormat(FormatLevel.RELEASE_0_2)
        && state.mirrors(namespace.id()).stream().allMatch(it -> it.role().isWritable());
  }

  public boolean needsLinks() {
    return isAllowed() && !LinkScope.areBound(state, namespace.id());
  }

  /// Returns whether the namespace's shares cannot be changed until this cluster has converted
  /// them.
  public boolean isRunning() {
    return !namespace.roles().shares().isEmpty() && isAllowed();
  }

  /// Returns whether [#advance] has anything to do.
  public boolean needsStep() {
    return namespace.roles().shares().isEmpty()
        ? counter(Counter.Kind.CONVERSION_INPUT) != 0
        : isAllowed() && position() >> PASS_SHIFT < DONE;
  }

  /// Returns whether the namespace's row no longer needs the shares. Mirror links carry that row
  /// ahead of the files, so they get some time to copy the converted ones.
  public boolean isComplete(long nowMillis) {
    long endMillis = TimeUnit.NANOSECONDS.toMillis(counter(Counter.Kind.SHARES_CONVERTED));
    return isRunning()
        && !needsStep()
        && (nowMillis - endMillis > MAX_MIRROR_WAIT_MILLIS
            || namespace.roles().shares().stream().noneMatch(Share::isActive)
            || state.mirrors(namespace.id()).stream()
                .allMatch(it ->
                    it.isSilent(nowMillis)
                        || it.status().atMillis() - it.report().lag().toMillis() > endMillis));
  }

  /// Converts up to `limit` rows, or forgets the position once the shares are gone.
  public void advance(Overlay changes, Accounts accounts, long nowNanos, int limit) {
    int id = namespace.id();
    if (namespace.roles().shares().isEmpty()) {
      changes.delete(Counter.key(Counter.Kind.CONVERSION_INPUT, id));
      changes.delete(Counter.key(Counter.Kind.CONVERSION_POSITION, id));
      return;
    }
    long pass = position() >> PASS_SHIFT;
    long after = position() - (pass << PASS_SHIFT);
    Optional<Long> last =
        switch ((int) pass) {
          case FIRST_PASS, SECOND_PASS ->
              convert(new InodeConverter(changes, namespace, accounts, nowNanos), after, limit);
          case TOMBSTONES -> new DeletedInodes(changes, id).withholdTombstones(after, limit);
          case DELETED_DIRECTORIES ->
              new DeletedInodes(changes, id).withholdDirectories(after, limit);
          default -> throw new IllegalStateException("the conversion is at pass " + pass);
        };
    long next = last.map(it -> (pass << PASS_SHIFT) + it).orElse((pass + 1) << PASS_SHIFT);
    changes.put(new Counter(Counter.Kind.CONVERSION_POSITION, id, next));
    changes.put(new Counter(Counter.Kind.CONVERSION_INPUT, id, fingerprint()));
    if (counter(Counter.Kind.CONVERSION_STARTED) == 0) {
      changes.put(new Counter(Counter.Kind.CONVERSION_STARTED, id, nowNanos));
    }
    long time = Math.max(nowNanos, counter(Counter.Kind.SHARES_CONVERTED));
    changes.put(new Counter(Counter.Kind.SHARES_CONVERTED, id, time));
  }

  private Optional<Long> convert(InodeConverter converter, long after, int limit) {
    List<Inode> page = state.scan(Inode.after(namespace.id(), after), limit);
    long last = after;
    for (Inode inode : page) {
      if (converter.isExhausted() || !converter.convert(inode.id())) {
        break;
      }
      last = inode.id().value();
    }
    return page.isEmpty() ? Optional.empty() : Optional.of(last);
  }

  /// Starts over when a mirror partner has changed the shares.
  private long position() {
    return counter(Counter.Kind.CONVERSION_INPUT) == fingerprint()
        ? counter(Counter.Kind.CONVERSION_POSITION)
        : 0;
  }

  /// Never 0.
  private long fingerprint() {
    long hash = 0;
    for (Share share : namespace.roles().shares()) {
      String text = share.grantee().tag().name() + share.grantee().id() + share.role().name();
      hash = ((hash ^ share.directory().value()) * 0x100000001b3L ^ text.hashCode()) * 31;
    }
    return hash << 1 | 1;
  }

  private long counter(Counter.Kind kind) {
    return state.counter(kind, namespace.id());
  }
}
