package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedTimeline;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.proto.stored.FeedAuthorRow;
import io.skerry.proto.stored.FeedBatchRow;
import io.skerry.proto.stored.FeedDirectoryRow;
import io.skerry.proto.stored.FeedEventRow;
import io.skerry.proto.stored.FeedTimelineRow;
import io.skerry.proto.stored.LinkNameRow;
import io.skerry.proto.stored.TrashedInodeRow;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Converts change feed, trash and hard link rows to and from protobuf. Directory indexes are
/// stored 1-based, so that "none" is 0.
final class FeedRows {
  private FeedRows() {}

  static MessageLite message(LinkName r) {
    return LinkNameRow.newBuilder()
        .setNamespace(r.namespace())
        .setInode(r.inode().value())
        .setParent(r.parent().value())
        .setName(r.name().value())
        .build();
  }

  static LinkName linkName(LinkNameRow r) {
    return new LinkName(
        r.getNamespace(),
        new InodeId(r.getInode()),
        new InodeId(r.getParent()),
        new Name(r.getName()));
  }

  static MessageLite message(TrashedInode r) {
    return TrashedInodeRow.newBuilder()
        .setNamespace(r.namespace())
        .setNumber(r.number())
        .setInode(r.inode().value())
        .setParent(r.parent().value())
        .setName(r.name().value())
        .setLinks(r.links())
        .setUid(r.uid())
        .setRemovedNanos(r.removedNanos())
        .setGeneration(r.generation())
        .build();
  }

  static TrashedInode trashed(TrashedInodeRow r) {
    return new TrashedInode(
        r.getNamespace(),
        r.getNumber(),
        new InodeId(r.getInode()),
        new InodeId(r.getParent()),
        new Name(r.getName()),
        r.getLinks(),
        r.getUid(),
        r.getRemovedNanos(),
        r.getGeneration());
  }

  static MessageLite message(FeedTimeline r) {
    return FeedTimelineRow.newBuilder()
        .setNamespace(r.namespace())
        .setId(r.id())
        .setLastSequence(r.last())
        .build();
  }

  static FeedTimeline timeline(FeedTimelineRow r) {
    return new FeedTimeline(r.getNamespace(), r.getId(), r.getLastSequence());
  }

  static MessageLite message(FeedBatch r) {
    FeedBatchRow.Builder row =
        FeedBatchRow.newBuilder()
            .setNamespace(r.namespace())
            .setLastSequence(r.last())
            .setTimeNanos(r.timeNanos());
    for (FeedBatch.Directory directory : r.directories()) {
      row.addDirectories(
          FeedDirectoryRow.newBuilder()
              .setInode(directory.inode().value())
              .setParent(directory.parentIndex() + 1)
              .setName(directory.name())
              .setUid(directory.ownership().uid())
              .setGid(directory.ownership().gid())
              .setMode(directory.ownership().mode())
              .setModeOrigin(directory.ownership().origin().number())
              .setAcl(directory.acl()));
    }
    Map<Author, Integer> authors = new LinkedHashMap<>();
    for (FeedBatch.Event event : r.events()) {
      Author author = event.cause().author();
      row.addEvents(
          FeedEventRow.newBuilder()
              .setKind(event.kind().number())
              .setDirectory(event.location().directory() + 1)
              .setName(event.location().name())
              .setFromDirectory(event.from().directory() + 1)
              .setFromName(event.from().name())
              .setInode(event.subject().inode().value())
              .setType(event.subject().type().number())
              .setSize(event.subject().size())
              .setVersion(event.subject().version())
              .setNonEmpty(event.subject().hasChildren())
              .setPrincipal(event.cause().principal())
              .setReplaced(event.replaced())
              .setAuthor(
                  author.equals(Author.UNKNOWN)
                      ? 0
                      : authors.computeIfAbsent(author, _ -> authors.size() + 1))
              .setUndoes(event.cause().undoes())
              .setPriorVersion(event.prior().version())
              .setPriorEmpty(event.prior().empty())
              .setTrash(event.prior().trash())
              .setPermissions(event.prior().permissions()));
    }
    authors.keySet().forEach(author -> row.addAuthors(message(author)));
    return row.build();
  }

  private static FeedAuthorRow.Builder message(Author author) {
    FeedAuthorRow.Builder row = FeedAuthorRow.newBuilder().setUser(author.user());
    author
        .device()
        .ifPresent(it ->
            row.setCredentialKind(it.kind().number()).setCredential(it.id()).setNote(it.note()));
    return row;
  }

  private static Author author(FeedAuthorRow r) {
    return new Author(
        r.getUser(),
        r.getCredentialKind() == 0
            ? Optional.empty()
            : Optional.of(
                new Author.Device(
                    CredentialKind.ofNumber(r.getCredentialKind()),
                    r.getCredential(),
                    r.getNote())));
  }

  /// @throws IllegalArgumentException if a field has an invalid value
  static FeedBatch batch(FeedBatchRow r) {
    List<FeedBatch.Directory> directories =
        r.getDirectoriesList().stream().map(FeedRows::directory).toList();
    List<Author> authors = r.getAuthorsList().stream().map(FeedRows::author).toList();
    List<FeedBatch.Event> events =
        r.getEventsList().stream().map(it -> event(it, authors)).toList();
    return new FeedBatch(
        r.getNamespace(), r.getLastSequence(), r.getTimeNanos(), directories, events);
  }

  private static FeedBatch.Directory directory(FeedDirectoryRow r) {
    return new FeedBatch.Directory(
        new InodeId(r.getInode()),
        r.getParent() - 1,
        r.getName(),
        new Inode.Ownership(
            r.getUid(), r.getGid(), r.getMode(), ModeOrigin.ofNumber(r.getModeOrigin())),
        r.getAcl());
  }

  private static FeedBatch.Event event(FeedEventRow r, List<Author> authors) {
    if (Integer.compareUnsigned(r.getAuthor(), authors.size()) > 0) {
      throw new IllegalArgumentException("unknown author " + r.getAuthor());
    }
    Author author = r.getAuthor() == 0 ? Author.UNKNOWN : authors.get(r.getAuthor() - 1);
    return new FeedBatch.Event(
        FeedBatch.Kind.ofNumber(r.getKind()),
        new FeedBatch.Location(r.getDirectory() - 1, r.getName()),
        new FeedBatch.Location(r.getFromDirectory() - 1, r.getFromName()),
        new FeedBatch.Subject(
            new InodeId(r.getInode()),
            FileType.ofNumber(r.getType()),
            r.getSize(),
            r.getVersion(),
            r.getNonEmpty()),
        new FeedBatch.Cause(r.getPrincipal(), author, r.getUndoes()),
        r.getReplaced(),
        new FeedBatch.Prior(
            r.getPriorVersion(), r.getPriorEmpty(), r.getTrash(), r.getPermissions()));
  }
}
