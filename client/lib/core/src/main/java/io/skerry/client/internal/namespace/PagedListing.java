package io.skerry.client.internal.namespace;

import io.skerry.client.DirectoryListing;
import io.skerry.client.FileStatus;
import io.skerry.client.error.SkerryException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/// A directory listing that fetches pages on demand.
public final class PagedListing implements DirectoryListing {
  private final DirectoryPage first;
  private final Pages pages;

  /// Fetches the first page after the name `start`.
  public PagedListing(String start, Pages pages) throws SkerryException {
    this.first = pages.after(start);
    this.pages = pages;
  }

  /// Fetches the page after a name.
  public interface Pages {
    DirectoryPage after(String name) throws SkerryException;
  }

  @Override
  public Iterator<FileStatus> iterator() {
    return new Entries();
  }

  @Override
  public List<FileStatus> toList() throws SkerryException {
    List<FileStatus> all = new ArrayList<>(first.entries());
    DirectoryPage page = first;
    while (page.hasMore()) {
      page = pages.after(page.last());
      all.addAll(page.entries());
    }
    return List.copyOf(all);
  }

  /// Iterates with one page in memory at a time.
  private final class Entries implements Iterator<FileStatus> {
    private DirectoryPage page = first;
    private int position;

    @Override
    public boolean hasNext() {
      while (position >= page.entries().size() && page.hasMore()) {
        try {
          page = pages.after(page.last());
        } catch (SkerryException e) {
          throw new UncheckedIOException(e);
        }
        position = 0;
      }
      return position < page.entries().size();
    }

    @Override
    public FileStatus next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return page.entries().get(position++);
    }
  }
}
