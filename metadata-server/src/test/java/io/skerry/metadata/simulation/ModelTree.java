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

/// A deliberately simple reference model of a namespace. The simulation compares every command
/// outcome, and the whole tree, against it.
final class ModelTree {
  static final int MAX_LINKS = 65_000;

  /// Every node ever created, by inode ID.
  final NavigableMap<Long, ModelNode> nodes = new TreeMap<>();

  final ModelNode root = new ModelNode(1, FileType.DIRECTORY);

  final ModelSessions sessions = new ModelSessions();

  /// IDs of open files. Each was opened before its last link was removed.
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

  /// Applies a command to the model, taking new IDs from the real outcome.
  ///
  /// @return the expected error, or empty if the command should succeed
  Optional<ErrorCode> execute(NamespaceCommand command, Outcome outcome) {
    paths.begin(errorOf(outcome));
    try {
      switch (command) {
        case MakeDirectory c ->
            create(c.caller(), c.target(), FileType.DIRECTORY, c.mode(), outcome);
        case MakeSymbolicLink c -> symbolicLink(c, outcome);
        case MakeNode c -> create(c.caller(), c.target(), c.type(), c.mode(), outcome);
        case MakeLink c -> link(c, errorOf(outcome));
        case PunchHole c -> ranges.punch(c);
        case SetAcl c -> attributes.setAcl(c).ifPresent(trash::onAccessChanged);
        case SetExtendedAttribute c -> attributes.setAttribute(c);
        case RemoveExtendedAttribute c -> attributes.removeAttribute(c);
        case CreateFile c -> createFile(c, outcome);
        case OpenForWrite c -> openForWrite(c, outcome);
        case ReleaseAllocations c -> sessions.release(c);
        case CloseForWrite c -> sessions.close(c);
        case CommitFile c -> commit(c);
        case CloneFile c -> clones.cloneFile(c, outcome);
        case CloneTree c -> clones.cloneTree(c, outcome);
        case Concatenate c -> concatenate(c, outcome);
        case Truncate c -> ranges.truncate(c);
        case CloneRange c -> ranges.cloneRange(c, errorOf(outcome));
        case Rename c -> rename(c, outcome);
        case Unlink c -> unlink(c.caller(), c.nowNanos(), c.target(), false, outcome);
        case RemoveDirectory c -> unlink(c.caller(), c.nowNanos(), c.target(), true, outcome);
        case SetDirectoryQuota c -> ModelQuotas.set(c, paths, outcome);
        case DeleteTree c -> deleteTree(c, outcome);
        case RestoreTrash c -> trash.restore(c, outcome);
        case EmptyTrash c -> trash.empty(c, outcome);
        case SetAttributes c -> attributes.set(c).ifPresent(trash::onAccessChanged);
        case AcquireLock c -> locks.acquire(c, outcome);
        case ReleaseLocks c -> locks.release(c);
      }
      return Optional.empty();
    } catch (ModelRules.RejectionException rejection) {
      return Optional.of(rejection.code);
    }
  }

  ModelNode create(Caller caller, FileTarget target, FileType type, Mode mode, Outcome outcome) {
    ModelWalk.Location location = resolveForCreate(caller, target, type);
    sessions.checkInodeQuota();
    return addNode(caller, location, type, mode, requireSuccess(outcome).ids().get(0));
  }

  private void symbolicLink(MakeSymbolicLink c, Outcome outcome) {
    ModelRules.check(c.linkTarget().length() <= 4_096, ErrorCode.NAME_TOO_LONG);
    ModelNode node = create(c.caller(), c.target(), FileType.SYMBOLIC_LINK, Mode.of(0777), outcome);
    node.linkTarget = c.linkTarget();
  }

  private ModelWalk.Location resolveForCreate(Caller caller, FileTarget target, FileType type) {
    ErrorCode rootError = type == FileType.REGULAR ? IS_A_DIRECTORY : ALREADY_EXISTS;
    ModelWalk.Location location =
        type == FileType.REGULAR
            ? paths.walk(caller, target, target.follow(), rootError)
            : paths.locate(caller, target, rootError);
    ModelRules.check(location.node().isEmpty(), ALREADY_EXISTS);
    ModelRules.check(ModelRules.isAllowed(caller, location.directory(), 3), PERMISSION_DENIED);
    boolean device = type == FileType.CHARACTER_DEVICE || type == FileType.BLOCK_DEVICE;
    ModelRules.check(!device || caller.superuser(), NOT_PERMITTED);
    return location;
  }

  ModelNode addNode(Caller caller, ModelWalk.Location location, FileType type, Mode mode, long id) {
    ModelNode node = new ModelNode(id, type);
    node.uid = caller.uid();
    boolean inherits = (location.directory().mode & 02000) != 0;
    node.gid = inherits ? location.directory().gid : caller.gid();
    ModelAttributes.inherit(location.directory(), node, mode);
    boolean member = caller.superuser() || caller.isInGroup(node.gid);
    if (!node.isDirectory() && !member && (node.mode & 02010) == 02010) {
      node.mode &= ~02000;
    }
    if (inherits && node.isDirectory()) {
      node.mode |= 02000;
    }
    addLink(location, node);
    nodes.put(node.id, node);
    return node;
  }

  private void link(MakeLink c, Optional<ErrorCode> actualError) {
    ModelNode node = paths.findToLink(c.caller(), c.existing(), actualError);
    ModelWalk.Location location = paths.locate(c.caller(), c.target(), ALREADY_EXISTS);
    ModelRules.check(location.node().isEmpty(), ALREADY_EXISTS);
    boolean plain = node.type == FileType.REGULAR && (node.mode & 04000) == 0;
    boolean safe =
        plain && (node.mode & 02010) != 02010 && ModelRules.isAllowed(c.caller(), node, 6);
    ModelRules.check(ModelRules.owns(c.caller(), node) || safe, NOT_PERMITTED);
    ModelRules.check(ModelRules.isAllowed(c.caller(), location.directory(), 3), PERMISSION_DENIED);
    ModelRules.check(!node.isDirectory(), NOT_PERMITTED);
    // The file may still have a link in a deleted tree.
    ModelRules.check(!node.awaitingPurge || !actualError.equals(Optional.of(NOT_FOUND)), NOT_FOUND);
    ModelRules.check(node.parents.size() + node.fakeLinks < MAX_LINKS, TOO_MANY_LINKS);
    ModelRules.check(node.quota == location.directory().quota, CROSS_NAMESPACE);
    addLink(location, node);
  }

  private void createFile(CreateFile c, Outcome outcome) {
    ModelWalk.Location location = resolveForCreate(c.caller(), c.target(), FileType.REGULAR);
    if (c.initialData() instanceof CreateFile.Content content) {
      sessions.checkKey(content.session(), content.fileKey());
      sessions.checkChunks(content.session(), content.fileKey(), content.chunks(), 0, 0);
    }
    sessions.checkInodeQuota();
    ModelNode node =
        addNode(
            c.caller(), location, FileType.REGULAR, c.mode(), requireSuccess(outcome).ids().get(0));
    node.key = requireSuccess(outcome).ids().get(1);
    switch (c.initialData()) {
      case CreateFile.Empty empty ->
          sessions.allocate(empty.allocation().session(), requireSuccess(outcome).chunks());
      case CreateFile.Content content -> {
        sessions.consumeKey(content.session(), content.fileKey());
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
      sessions.consumeChunk(session, chunk.chunk().low());
    }
    node.version++;
    node.mode = ModelRules.modeAfterWrite(caller, node);
  }

  private void openForWrite(OpenForWrite c, Outcome outcome) {
    ModelNode node = ModelRules.requireRegular(paths.find(c.caller(), c.target()));
    ModelRules.check(ModelRules.isAllowed(c.caller(), node, 2), PERMISSION_DENIED);
    if (!ModelRules.owns(c.caller(), node)) {
      sessions.addWriteHandle(c.request().session(), node.id);
    }
    sessions.allocate(c.request().session(), requireSuccess(outcome).chunks());
    node.key =
        requireSuccess(outcome).ids().get(1); // The key changes if read access was restricted.
  }

  private void commit(CommitFile c) {
    ModelNode node = ModelRules.requireRegular(paths.byId(c.caller(), c.inode()));
    boolean writer =
        ModelRules.owns(c.caller(), node) || sessions.hasWriteHandle(c.session(), node.id);
    ModelRules.check(writer, PERMISSION_DENIED);
    ModelRules.check(c.ifVersion() == 0 || c.ifVersion() == node.version, VERSION_CONFLICT);
    ModelRules.check(c.chunks().isEmpty() || c.fileKey() == node.key, ErrorCode.VERSION_CONFLICT);
    boolean replace = c.writeMode() == CommitFile.WriteMode.REPLACE;
    long base = c.writeMode() == CommitFile.WriteMode.APPEND ? node.bytes.length : 0;
    sessions.checkChunks(
        c.session(), c.fileKey(), c.chunks(), replace ? 0 : node.bytes.length, base);
    if (c.chunks().isEmpty() && !replace) {
      return;
    }
    node.bytes = replace ? new long[0] : node.bytes;
    write(c.caller(), node, c.session(), c.chunks(), base);
  }

  private void concatenate(Concatenate c, Outcome outcome) {
    ModelNode file = ModelRules.requireRegular(paths.find(c.caller(), c.target()));
    ModelRules.check(ModelRules.isAllowed(c.caller(), file, 2), PERMISSION_DENIED);
    ModelWalk.Location location = paths.locate(c.caller(), c.sources().get(0), INVALID_ARGUMENT);
    ModelNode source =
        location.node().orElseThrow(() -> new ModelRules.RejectionException(NOT_FOUND));
    ModelRules.requireRegular(source);
    ModelRules.check(source != file, INVALID_ARGUMENT);
    // Links in deleted trees may or may not have been purged, so accept either outcome.
    source.deletedTreeLinks =
        errorOf(outcome).equals(Optional.of(INVALID_ARGUMENT)) ? source.deletedTreeLinks : 0;
    ModelRules.check(source.parents.size() == 1 && source.deletedTreeLinks == 0, INVALID_ARGUMENT);
    ModelRules.check(ModelRules.isAllowed(c.caller(), source, 4), PERMISSION_DENIED);
    ModelRules.checkRemovable(c.caller(), location.directory(), source);
    ModelRestrictions restrictions = ModelRestrictions.of(source);
    ModelRules.check(
        restrictions.holdFor(file) || ModelRules.owns(c.caller(), file), NOT_PERMITTED);
    file.append(source.bytes);
    source.bytes = new long[0];
    source.version++;
    removeLink(location);
    file.version++;
    file.mode = ModelRules.modeAfterWrite(c.caller(), file);
    restrictions.applyTo(file);
  }

  private void rename(Rename c, Outcome outcome) {
    ModelWalk.Location from = paths.locate(c.caller(), c.source(), INVALID_ARGUMENT);
    ModelWalk.Location to = paths.locate(c.caller(), c.target(), INVALID_ARGUMENT);
    boolean exchange = c.mode() == Rename.RenameMode.EXCHANGE;
    ModelNode moved = from.node().orElseThrow(() -> new ModelRules.RejectionException(NOT_FOUND));
    ModelRules.check(
        c.mode() != Rename.RenameMode.NO_REPLACE || to.node().isEmpty(), ALREADY_EXISTS);
    ModelRules.check(!exchange || to.node().isPresent(), NOT_FOUND);
    checkNoCycle(moved, from, to, exchange);
    if (to.node().equals(from.node())) {
      return;
    }
    ModelRules.checkRemovable(c.caller(), from.directory(), moved);
    if (to.node().isPresent()) {
      ModelNode replaced = to.node().get();
      ModelRules.checkRemovable(c.caller(), to.directory(), replaced);
      ModelRules.check(exchange || !moved.isDirectory() || replaced.isDirectory(), NOT_A_DIRECTORY);
      ModelRules.check(exchange || moved.isDirectory() || !replaced.isDirectory(), IS_A_DIRECTORY);
    }
    ModelRules.check(ModelRules.isAllowed(c.caller(), to.directory(), 3), PERMISSION_DENIED);
    if (from.directory() != to.directory()) {
      ModelRules.check(
          !moved.isDirectory() || ModelRules.isAllowed(c.caller(), moved, 2), PERMISSION_DENIED);
      boolean skipTargetCheck = !exchange || !to.node().get().isDirectory();
      ModelRules.check(
          skipTargetCheck || ModelRules.isAllowed(c.caller(), to.node().get(), 2),
          PERMISSION_DENIED);
    }
    ModelRules.check(
        exchange || to.node().isEmpty() || to.node().get().children.isEmpty(), DIRECTORY_NOT_EMPTY);
    ModelQuotas.requireReassignable(c, from, to, outcome);
    removeLink(from);
    if (to.node().isPresent()) {
      removeLink(to);
      if (!exchange) {
        trash.onUnlink(c.caller(), c.nowNanos(), to, outcome);
      }
    }
    addLink(to, moved);
    if (exchange) {
      addLink(from, to.node().get());
    }
    if (from.directory() != to.directory()) {
      trash.onAccessChanged(moved);
      to.node().filter(other -> exchange).ifPresent(trash::onAccessChanged);
    }
  }

  private static void checkNoCycle(
      ModelNode moved, ModelWalk.Location from, ModelWalk.Location to, boolean exchange) {
    ModelRules.check(
        !moved.isDirectory() || !moved.isSelfOrAncestorOf(to.directory()), INVALID_ARGUMENT);
    boolean targetIsAncestor =
        to.node()
            .filter(o -> o.isDirectory() && o.isSelfOrAncestorOf(from.directory()))
            .isPresent();
    ModelRules.check(!targetIsAncestor, exchange ? INVALID_ARGUMENT : DIRECTORY_NOT_EMPTY);
  }

  static void addLink(ModelWalk.Location location, ModelNode node) {
    location.directory().children.put(location.name(), node);
    node.parents.add(location.directory());
    node.awaitingPurge = false;
    ModelQuotas.assign(node, location.directory().quota);
  }

  /// Removes a link. Removing the last one makes the node unreachable.
  private void removeLink(ModelWalk.Location location) {
    ModelNode node = location.node().orElseThrow();
    location.directory().children.remove(location.name());
    node.parents.remove(location.directory());
    node.awaitingPurge =
        node.parents.isEmpty() && (node.deletedTreeLinks > 0 || open.contains(node.id));
  }

  /// @param directory whether the target must or must not be a directory; empty for a recursive
  ///   deletion of any type
  private ModelWalk.Location remove(Caller caller, FileTarget target, Optional<Boolean> directory) {
    ModelWalk.Location location = paths.locate(caller, target, INVALID_ARGUMENT);
    ModelNode node =
        location.node().orElseThrow(() -> new ModelRules.RejectionException(NOT_FOUND));
    ModelRules.checkRemovable(caller, location.directory(), node);
    if (directory.isPresent()) {
      ModelRules.check(directory.get() || !node.isDirectory(), IS_A_DIRECTORY);
      ModelRules.check(!directory.get() || node.isDirectory(), NOT_A_DIRECTORY);
      ModelRules.check(node.children.isEmpty(), DIRECTORY_NOT_EMPTY);
    }
    ModelRules.check(
        node.children.isEmpty() || ModelRules.isAllowed(caller, node, 3), PERMISSION_DENIED);
    ModelRules.check(ModelRules.mayEmpty(caller, node), PERMISSION_DENIED);
    removeLink(location);
    node.children.values().forEach(child -> ModelTrash.markDeleted(node, child));
    return location;
  }

  private void unlink(
      Caller caller, long nowNanos, FileTarget target, boolean directory, Outcome outcome) {
    trash.onUnlink(caller, nowNanos, remove(caller, target, Optional.of(directory)), outcome);
  }

  private void deleteTree(DeleteTree c, Outcome outcome) {
    if (c.skipTrash() && !ModelRules.purgesAll(c.caller())) {
      ModelWalk.Location target = paths.locate(c.caller(), c.target(), INVALID_ARGUMENT);
      for (ModelNode node : target.node().stream().toList()) {
        ModelRules.checkRemovable(c.caller(), target.directory(), node);
        // The model has no versions, which can keep a directory.
        boolean kept =
            node.isDirectory() && errorOf(outcome).equals(Optional.of(PERMISSION_DENIED));
        ModelRules.check(ModelRules.ownsTree(c.caller(), node) && !kept, PERMISSION_DENIED);
      }
    }
    ModelWalk.Location location = remove(c.caller(), c.target(), Optional.empty());
    if (!c.skipTrash()) {
      trash.onUnlink(c.caller(), c.nowNanos(), location, outcome);
    }
  }

  static Optional<ErrorCode> errorOf(Outcome outcome) {
    return outcome instanceof Outcome.Rejected rejected
        ? Optional.of(rejected.code())
        : Optional.empty();
  }

  static Outcome.Done requireSuccess(Outcome outcome) {
    if (outcome instanceof Outcome.Done done) {
      return done;
    }
    throw new AssertionError("expected success, but got " + outcome);
  }
}
