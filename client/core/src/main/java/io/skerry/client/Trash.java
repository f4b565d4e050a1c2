package io.skerry.client;

import io.skerry.client.metadata.RemotePath;
import io.skerry.client.metadata.TrashCalls;
import io.skerry.client.metadata.TrashCalls.Page;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;

/// What was removed from namespaces that keep such things for a while: {@link
/// ClusterAdmin#updateNamespace}. Everybody sees and decides about what he could take out of its
/// directory himself, then and now.
public final class Trash {
  private final TrashCalls calls;

  Trash(TrashCalls calls) {
    this.calls = calls;
  }

  /// What was removed from a path or from below it, newest first. The first page is fetched at
  /// once; a failure to fetch a further one is an {@link UncheckedIOException} around a {@link
  /// SkerryException}.
  public Iterable<TrashedFile> list(String path) throws SkerryException {
    RemotePath below = CheckedPaths.settable(path);
    Page first = calls.page(below, 0);
    return () -> new Things(below, first);
  }

  /// Brings something back to where it was, a directory with all that it held when it was removed.
  public FileStatus restore(TrashedFile file) throws SkerryException {
    return calls.restore(file, Optional.empty());
  }

  /// The same under another name in its namespace.
  public FileStatus restore(TrashedFile file, String target) throws SkerryException {
    return calls.restore(file, Optional.of(CheckedPaths.changeable(target)));
  }

  /// Removes things of one namespace for good. What is gone already, or is not the caller's to
  /// remove, is passed over.
  ///
  /// @return how many went
  public long empty(String namespace, List<TrashedFile> files) throws SkerryException {
    // The oldest first: with its directory gone, nobody could say any more whose something is.
    List<Long> numbers = new ArrayList<>(files.stream().map(TrashedFile::number).sorted().toList());
    long went = 0;
    for (int i = 0; i < numbers.size(); i += TrashCalls.PAGE) {
      int end = Math.min(numbers.size(), i + TrashCalls.PAGE);
      went += calls.empty(namespace, numbers.subList(i, end));
    }
    return went;
  }

  /// Walks the pages; holds one at a time.
  private final class Things implements Iterator<TrashedFile> {
    private final RemotePath below;
    private Page page;
    private int position;

    private Things(RemotePath below, Page first) {
      this.below = below;
      this.page = first;
    }

    @Override
    public boolean hasNext() {
      while (position >= page.files().size() && page.next() != 0) {
        try {
          page = calls.page(below, page.next());
        } catch (SkerryException e) {
          throw new UncheckedIOException(e);
        }
        position = 0;
      }
      return position < page.files().size();
    }

    @Override
    public TrashedFile next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return page.files().get(position++);
    }
  }
}
