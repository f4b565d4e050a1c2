package io.skerry.metadata.group;

import io.skerry.metadata.command.object.BindExport;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.object.BucketName;
import io.skerry.metadata.query.LocateDirectory;
import io.skerry.metadata.query.ReadBuckets;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Decides which directory a bucket serves (ADR 0067). An export is bound once, to the directory at
/// its link's path, and then follows it. Both need the permission of its owner, so that an export
/// reveals nothing about other directories.
///
/// @param groups returns the state of a data group
public record ExportResolver(RootGroupSnapshot rows, GroupReader groups) {
  private static final int NO_NAMESPACE = -1;

  /// Runs queries on the state of a metadata group.
  public interface GroupReader {
    <R> R read(int group, Function<StateReader, R> query);
  }

  /// A directory that is served.
  ///
  /// @param path starts with its namespace
  public record Directory(Namespace namespace, InodeId id, List<Name> path) {}

  /// @param directory empty if the bucket serves nothing
  /// @param update what the bucket namespace should record, if its format allows that
  public record Result(Optional<Directory> directory, Optional<BindExport> update) {}

  public static String text(List<Name> path) {
    return path.stream().map(Name::value).collect(Collectors.joining("/", "/", ""));
  }

  /// Resolves a bucket that is a symbolic link.
  public Result resolve(ReadBuckets.Bucket bucket, long nowNanos) {
    Optional<BucketName.Export> known = bucket.export();
    Optional<Directory> found =
        known.filter(BucketName.Export::isBound).isPresent()
            ? follow(bucket, known.get())
            : atPath(bucket);
    long link = bucket.inode().id().value();
    boolean privileged = known.filter(BucketName.Export::privileged).isPresent();
    Optional<BucketName.Export> wanted;
    if (found.isEmpty()) {
      // The directory of an earlier version's export is gone; no other may take its place.
      wanted =
          Optional.of(new BucketName.Export(link, false, NO_NAMESPACE, 0))
              .filter(_ -> known.isEmpty());
    } else {
      // A directory in a snapshot has only its path.
      wanted =
          found
              .filter(it -> it.id().isLive())
              .map(it ->
                  new BucketName.Export(link, privileged, it.namespace().id(), it.id().value()));
    }
    List<Name> path = found.map(Directory::path).orElse(bucket.path());
    String target = path.equals(bucket.path()) ? bucket.inode().linkTarget() : text(path);
    return new Result(
        found,
        wanted
            .filter(
                it -> !wanted.equals(known) || (!path.equals(bucket.path()) && isWritable(bucket)))
            .filter(_ -> inBuckets(bucket, state -> state.hasFormat(FormatLevel.RELEASE_0_2)))
            .map(it ->
                new BindExport(nowNanos, bucket.inode().namespace(), bucket.name(), it, target)));
  }

  private boolean isWritable(ReadBuckets.Bucket bucket) {
    return inBuckets(
        bucket,
        state ->
            state.mirrors(bucket.inode().namespace()).stream()
                .allMatch(it -> it.role().isWritable()));
  }

  private boolean inBuckets(ReadBuckets.Bucket bucket, Function<StateReader, Boolean> query) {
    return namespace(bucket.inode().namespace())
        .map(it -> groups.read(it.group(), query))
        .orElse(false);
  }

  private Optional<Namespace> namespace(int id) {
    return rows.namespaces().stream().filter(it -> it.id() == id).findFirst();
  }

  private Optional<Directory> atPath(ReadBuckets.Bucket bucket) {
    boolean unchecked = bucket.export().map(BucketName.Export::privileged).orElse(true);
    Caller caller = unchecked ? Caller.SERVICE : owner(bucket);
    return rows.namespace(bucket.path().getFirst().value())
        .flatMap(namespace ->
            groups.read(
                namespace.group(),
                state -> {
                  var locate = new LocateDirectory(namespace);
                  return locate
                      .at(state, caller, bucket.path())
                      .flatMap(id ->
                          (id.isLive() ? locate.path(state, id) : Optional.of(bucket.path()))
                              .map(path -> new Directory(namespace, id, path)));
                }));
  }

  private Optional<Directory> follow(ReadBuckets.Bucket bucket, BucketName.Export export) {
    boolean unchecked =
        export.privileged() || rows.accounts().isDeletedUid(bucket.inode().ownership().uid());
    Caller caller = unchecked ? Caller.SERVICE : owner(bucket);
    InodeId id = new InodeId(export.directory());
    return namespace(export.namespace())
        .flatMap(namespace ->
            groups.read(
                namespace.group(),
                state -> {
                  var locate = new LocateDirectory(namespace);
                  return locate
                      .path(state, id)
                      .filter(it ->
                          it.equals(bucket.path()) || locate.at(state, caller, it).isPresent())
                      .map(path -> new Directory(namespace, id, path));
                }));
  }

  private Caller owner(ReadBuckets.Bucket bucket) {
    Inode.Ownership owner = bucket.inode().ownership();
    return owner.uid() == 0
        ? Caller.SERVICE
        : rows.caller(
            rows.accounts()
                .userByUid(owner.uid())
                .orElseGet(() -> new User("", owner.uid(), owner.gid(), List.of())));
  }
}
