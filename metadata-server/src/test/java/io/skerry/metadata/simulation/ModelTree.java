package io.skerry.metadata.simulation;

import static io.skerry.proto.types.ErrorCode.ALREADY_EXISTS;
import static io.skerry.proto.types.ErrorCode.CROSS_NAMESPACE;
import static io.skerry.proto.types.ErrorCode.DIRECTORY_NOT_EMPTY;
import static io.skerry.proto.types.ErrorCode.INVALID_ARGUMENT;
import static io.skerry.proto.types.ErrorCode.IS_A_DIRECTORY;
import static io.skerry.proto.types.ErrorCode.NOT_A_DIRECTORY;
import static io.skerry.proto.types.ErrorCode.NOT_FOUND;
import static io.skerry.proto.types.ErrorCode.NOT_PERMITTED;
import static io.skerry.proto.types.ErrorCode.PERMISSION_DENIED;
import static io.skerry.proto.types.ErrorCode.TOO_MANY_LINKS;
import static io.skerry.proto.types.ErrorCode.VERSION_CONFLICT;

import io.skerry.metadata.command.fs.AcquireLock;
import io.skerry.metadata.command.fs.CloneFile;
import io.skerry.metadata.command.fs.CloneRange;
import io.skerry.metadata.command.fs.CloneTree;
import io.skerry.metadata.command.fs.CloseForWrite;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.EmptyTrash;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.MakeNode;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.NamespaceCommand;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.fs.PunchHole;
import io.skerry.metadata.command.fs.ReleaseAllocations;
import io.skerry.metadata.command.fs.ReleaseLocks;
import io.skerry.metadata.command.fs.RemoveDirectory;
import io.skerry.metadata.command.fs.RemoveExtendedAttribute;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.fs.RestoreTrash;
import io.skerry.metadata.command.fs.SetAcl;
import io.skerry.metadata.command.fs.SetAttributes;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.SetExtendedAttribute;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What the namespace should do, written as plainly as possible. The simulation compares every
/// outcome of the real commands, and the whole tree, with it.
final class ModelTree {
  static final int MAX_LINKS = 65_000;

  /// Every node that was ever made.
  final NavigableMap<Long, ModelNode> nodes = new TreeMap<>();

  final ModelNode root = new ModelNode(1, FileType.DIRECTORY);

  final ModelSessions sessions = new ModelSessions();

  /// Files that somebody has open, and had when they lost their last name.
  final Set<Long> open = new TreeSet<>();

  private final ModelWalk paths = new ModelWalk(root, nodes, open);
  private final ModelAttributes attributes = new ModelAttributes(paths);
  private final ModelClones clones = new ModelClones(this, paths);
  private final ModelRanges ranges = new ModelRanges(paths, sessions);
  final ModelLocks locks = new ModelLocks(paths);
  final ModelTrash trash = new ModelTrash(paths);

  ModelTree() {
    root.uid = 1000;
    root.gid = 1000;
    root.mode = 0777;
    nodes.put(root.id, root);
  }

  /// Does the same; takes new ids from the outcome.
  ///
  /// @return why the command should have been refused, if it should
  Optional<ErrorCode> execute(NamespaceCommand command, Outcome outcome) {
    paths.begin(refusal(outcome));
    try {
      switch (command) {
        case MakeDirectory c ->
            create(c.caller(), c.target(), FileType.DIRECTORY, c.mode(), outcome);
        case MakeSymbolicLink c -> symbolicLink(c, outcome);
        case MakeNode c -> create(c.caller(), c.target(), c.type(), c.mode(), outcome);
        case MakeLink c -> link(c, refusal(outcome));
        case PunchHole c -> ranges.punch(c);
        case SetAcl c -> attributes.setAcl(c).ifPresent(trash::changed);
        case SetExtendedAttribute c -> attributes.setAttribute(c);
        case RemoveExtendedAttribute c -> attributes.removeAttribute(c);
        case CreateFile c -> createFile(c, outcome);
        case OpenForWrite c -> openForWrite(c, outcome);
        case ReleaseAllocations c -> sessions.release(c);
        case CloseForWrite c -> sessions.close(c);
        case CommitFile c -> commit(c);
        case CloneFile c -> clones.file(c, outcome);
        case CloneTree c -> clones.tree(c, outcome);
        case Concatenate c -> concatenate(c, outcome);
        case Truncate c -> ranges.truncate(c);
        case CloneRange c -> ranges.cloneRange(c, refusal(outcome));
        case Rename c -> rename(c, outcome);
        case Unlink c -> unlink(c.caller(), c.nowNanos(), c.target(), false, outcome);
        case RemoveDirectory c -> unlink(c.caller(), c.nowNanos(), c.target(), true, outcome);
        case SetDirectoryQuota c -> ModelQuotas.set(c, paths, outcome);
        case DeleteTree c -> deleteTree(c, outcome);
        case RestoreTrash c -> trash.restore(c, outcome);
        case EmptyTrash c -> trash.empty(c, outcome);
        case SetAttributes c -> attributes.set(c).ifPresent(trash::changed);
        case AcquireLock c -> locks.take(c, outcome);
        case ReleaseLocks c -> locks.release(c);
      }
      return Optional.empty();
    } catch (ModelRules.No no) {
      return Optional.of(no.code);
    }
  }

  ModelNode create(Caller caller, FileTarget target, FileType type, Mode mode, Outcome outcome) {
    ModelWalk.Spot spot = free(caller, target, type);
    sessions.checkRoom();
    return born(caller, spot, type, mode, done(outcome).ids().get(0));
  }

  private void symbolicLink(MakeSymbolicLink c, Outcome outcome) {
    ModelRules.check(c.linkTarget().length() <= 4_096, ErrorCode.NAME_TOO_LONG);
    ModelNode node = create(c.caller(), c.target(), FileType.SYMBOLIC_LINK, Mode.of(0777), outcome);
    node.text = c.linkTarget();
  }

  private ModelWalk.Spot free(Caller caller, FileTarget target, FileType type) {
    ErrorCode onRoot = type == FileType.REGULAR ? IS_A_DIRECTORY : ALREADY_EXISTS;
    ModelWalk.Spot spot =
        type == FileType.REGULAR
            ? paths.walk(caller, target, target.follow(), onRoot)
            : paths.spot(caller, target, onRoot);
    ModelRules.check(spot.node().isEmpty(), ALREADY_EXISTS);
    ModelRules.check(ModelRules.may(caller, spot.directory(), 3), PERMISSION_DENIED);
    boolean device = type == FileType.CHARACTER_DEVICE || type == FileType.BLOCK_DEVICE;
    ModelRules.check(!device || caller.superuser(), NOT_PERMITTED);
    return spot;
  }

  ModelNode born(Caller caller, ModelWalk.Spot spot, FileType type, Mode mode, long id) {
    ModelNode node = new ModelNode(id, type);
    node.uid = caller.uid();
    boolean inherits = (spot.directory().mode & 02000) != 0;
    node.gid = inherits ? spot.directory().gid : caller.gid();
    ModelAttributes.inherit(spot.directory(), node, mode);
    boolean member = caller.superuser() || caller.isInGroup(node.gid);
    if (!node.directory() && !member && (node.mode & 02010) == 02010) {
      node.mode &= ~02000;
    }
    if (inherits && node.directory()) {
      node.mode |= 02000;
    }
    name(spot, node);
    nodes.put(node.id, node);
    return node;
  }

  private void link(MakeLink c, Optional<ErrorCode> real) {
    ModelNode node = paths.findToLink(c.caller(), c.existing(), real);
    ModelWalk.Spot spot = paths.spot(c.caller(), c.target(), ALREADY_EXISTS);
    ModelRules.check(spot.node().isEmpty(), ALREADY_EXISTS);
    boolean plain = node.type == FileType.REGULAR && (node.mode & 04000) == 0;
    boolean safe = plain && (node.mode & 02010) != 02010 && ModelRules.may(c.caller(), node, 6);
    ModelRules.check(ModelRules.owns(c.caller(), node) || safe, NOT_PERMITTED);
    ModelRules.check(ModelRules.may(c.caller(), spot.directory(), 3), PERMISSION_DENIED);
    ModelRules.check(!node.directory(), NOT_PERMITTED);
    // In a deleted tree it may still have its name.
    ModelRules.check(!node.limbo || !real.equals(Optional.of(NOT_FOUND)), NOT_FOUND);
    ModelRules.check(node.homes.size() + node.pretended < MAX_LINKS, TOO_MANY_LINKS);
    ModelRules.check(node.quota == spot.directory().quota, CROSS_NAMESPACE);
    name(spot, node);
  }

  private void createFile(CreateFile c, Outcome outcome) {
    ModelWalk.Spot spot = free(c.caller(), c.target(), FileType.REGULAR);
    if (c.initialData() instanceof CreateFile.Content content) {
      sessions.checkKey(content.session(), content.fileKey());
      sessions.checkChunks(content.session(), content.fileKey(), content.chunks(), 0, 0);
    }
    sessions.checkRoom();
    ModelNode node = born(c.caller(), spot, FileType.REGULAR, c.mode(), done(outcome).ids().get(0));
    node.key = done(outcome).ids().get(1);
    switch (c.initialData()) {
      case CreateFile.Empty empty ->
          sessions.allocate(empty.allocation().session(), done(outcome).chunks());
      case CreateFile.Content content -> {
        sessions.takeKey(content.session(), content.fileKey());
        if (!content.chunks().isEmpty()) {
          write(c.caller(), node, content.session(), content.chunks(), 0);
        }
      }
    }
  }

  private void write(
      Caller caller, ModelNode node, long session, List<NewChunk> chunks, long base) {
    for (NewChunk chunk : chunks) {
      node.write(base, chunk);
      sessions.takeChunk(session, chunk.chunk().low());
    }
    node.version++;
    node.mode = ModelRules.afterWrite(caller, node);
  }

  private void openForWrite(OpenForWrite c, Outcome outcome) {
    ModelNode node = ModelRules.regular(paths.find(c.caller(), c.target()));
    ModelRules.check(ModelRules.may(c.caller(), node, 2), PERMISSION_DENIED);
    if (!ModelRules.owns(c.caller(), node)) {
      sessions.hold(c.request().session(), node.id);
    }
    sessions.allocate(c.request().session(), done(outcome).chunks());
    node.key = done(outcome).ids().get(1); // another one, if fewer may read the file now
  }

  private void commit(CommitFile c) {
    ModelNode node = ModelRules.regular(paths.numbered(c.caller(), c.inode()));
    boolean writer = ModelRules.owns(c.caller(), node) || sessions.holds(c.session(), node.id);
    ModelRules.check(writer, PERMISSION_DENIED);
    ModelRules.check(c.ifVersion() == 0 || c.ifVersion() == node.version, VERSION_CONFLICT);
    ModelRules.check(c.chunks().isEmpty() || c.fileKey() == node.key, INVALID_ARGUMENT);
    boolean instead = c.writeMode() == CommitFile.WriteMode.REPLACE;
    long base = c.writeMode() == CommitFile.WriteMode.APPEND ? node.bytes.length : 0;
    sessions.checkChunks(
        c.session(), c.fileKey(), c.chunks(), instead ? 0 : node.bytes.length, base);
    if (c.chunks().isEmpty() && !instead) {
      return;
    }
    node.bytes = instead ? new long[0] : node.bytes;
    write(c.caller(), node, c.session(), c.chunks(), base);
  }

  private void concatenate(Concatenate c, Outcome outcome) {
    ModelNode file = ModelRules.regular(paths.find(c.caller(), c.target()));
    ModelRules.check(ModelRules.may(c.caller(), file, 2), PERMISSION_DENIED);
    ModelWalk.Spot spot = paths.spot(c.caller(), c.sources().get(0), INVALID_ARGUMENT);
    ModelNode source = spot.node().orElseThrow(() -> new ModelRules.No(NOT_FOUND));
    ModelRules.regular(source);
    ModelRules.check(source != file, INVALID_ARGUMENT);
    // Whether a name in a deleted tree still counts, nobody can say.
    source.hidden = refusal(outcome).equals(Optional.of(INVALID_ARGUMENT)) ? source.hidden : 0;
    ModelRules.check(source.homes.size() == 1 && source.hidden == 0, INVALID_ARGUMENT);
    ModelRules.check(ModelRules.may(c.caller(), source, 4), PERMISSION_DENIED);
    ModelRules.removable(c.caller(), spot.directory(), source);
    file.append(source.bytes);
    source.bytes = new long[0];
    source.version++;
    drop(spot);
    file.version++;
    file.mode = ModelRules.afterWrite(c.caller(), file);
  }

  private void rename(Rename c, Outcome outcome) {
    ModelWalk.Spot from = paths.spot(c.caller(), c.source(), INVALID_ARGUMENT);
    ModelWalk.Spot to = paths.spot(c.caller(), c.target(), INVALID_ARGUMENT);
    boolean exchange = c.mode() == Rename.RenameMode.EXCHANGE;
    ModelNode moved = from.node().orElseThrow(() -> new ModelRules.No(NOT_FOUND));
    ModelRules.check(
        c.mode() != Rename.RenameMode.NO_REPLACE || to.node().isEmpty(), ALREADY_EXISTS);
    ModelRules.check(!exchange || to.node().isPresent(), NOT_FOUND);
    ModelRules.check(!moved.directory() || !moved.isSameOrAbove(to.directory()), INVALID_ARGUMENT);
    boolean above =
        to.node().filter(o -> o.directory() && o.isSameOrAbove(from.directory())).isPresent();
    ModelRules.check(!above, exchange ? INVALID_ARGUMENT : DIRECTORY_NOT_EMPTY);
    if (to.node().equals(from.node())) {
      return;
    }
    ModelRules.removable(c.caller(), from.directory(), moved);
    if (to.node().isPresent()) {
      ModelNode over = to.node().get();
      ModelRules.removable(c.caller(), to.directory(), over);
      ModelRules.check(exchange || !moved.directory() || over.directory(), NOT_A_DIRECTORY);
      ModelRules.check(exchange || moved.directory() || !over.directory(), IS_A_DIRECTORY);
    }
    ModelRules.check(ModelRules.may(c.caller(), to.directory(), 3), PERMISSION_DENIED);
    if (from.directory() != to.directory()) {
      ModelRules.check(
          !moved.directory() || ModelRules.may(c.caller(), moved, 2), PERMISSION_DENIED);
      boolean back = !exchange || !to.node().get().directory();
      ModelRules.check(back || ModelRules.may(c.caller(), to.node().get(), 2), PERMISSION_DENIED);
    }
    ModelRules.check(
        exchange || to.node().isEmpty() || to.node().get().children.isEmpty(), DIRECTORY_NOT_EMPTY);
    ModelQuotas.requireCountable(c, from, to, outcome);
    drop(from);
    if (to.node().isPresent()) {
      drop(to);
      if (!exchange) {
        trash.take(c.caller(), c.nowNanos(), to, outcome);
      }
    }
    name(to, moved);
    if (exchange) {
      name(from, to.node().get());
    }
    if (from.directory() != to.directory()) {
      trash.changed(moved);
      to.node().filter(other -> exchange).ifPresent(trash::changed);
    }
  }

  static void name(ModelWalk.Spot spot, ModelNode node) {
    spot.directory().children.put(spot.name(), node);
    node.homes.add(spot.directory());
    node.limbo = false;
    ModelQuotas.count(node, spot.directory().quota);
  }

  /// The name goes; what has no other goes with it.
  private void drop(ModelWalk.Spot spot) {
    ModelNode node = spot.node().orElseThrow();
    spot.directory().children.remove(spot.name());
    node.homes.remove(spot.directory());
    node.limbo = node.homes.isEmpty() && (node.hidden > 0 || open.contains(node.id));
  }

  /// @param directory what it must be; empty: anything, with all below
  private ModelWalk.Spot remove(Caller caller, FileTarget target, Optional<Boolean> directory) {
    ModelWalk.Spot spot = paths.spot(caller, target, INVALID_ARGUMENT);
    ModelNode node = spot.node().orElseThrow(() -> new ModelRules.No(NOT_FOUND));
    ModelRules.removable(caller, spot.directory(), node);
    if (directory.isPresent()) {
      ModelRules.check(directory.get() || !node.directory(), IS_A_DIRECTORY);
      ModelRules.check(!directory.get() || node.directory(), NOT_A_DIRECTORY);
      ModelRules.check(node.children.isEmpty(), DIRECTORY_NOT_EMPTY);
    }
    ModelRules.check(node.children.isEmpty() || ModelRules.may(caller, node, 3), PERMISSION_DENIED);
    ModelRules.check(ModelRules.mayEmpty(caller, node), PERMISSION_DENIED);
    drop(spot);
    node.children.values().forEach(child -> ModelTrash.toLimbo(node, child));
    return spot;
  }

  private void unlink(
      Caller caller, long nowNanos, FileTarget target, boolean directory, Outcome outcome) {
    trash.take(caller, nowNanos, remove(caller, target, Optional.of(directory)), outcome);
  }

  private void deleteTree(DeleteTree c, Outcome outcome) {
    ModelWalk.Spot spot = remove(c.caller(), c.target(), Optional.empty());
    if (!c.skipTrash()) {
      trash.take(c.caller(), c.nowNanos(), spot, outcome);
    }
  }

  static Optional<ErrorCode> refusal(Outcome outcome) {
    return outcome instanceof Outcome.Rejected rejected
        ? Optional.of(rejected.code())
        : Optional.empty();
  }

  static Outcome.Done done(Outcome outcome) {
    if (outcome instanceof Outcome.Done done) {
      return done;
    }
    throw new AssertionError("should have been done: " + outcome);
  }
}
