package io.skerry.client.data;

import io.skerry.client.SkerryException;
import io.skerry.client.metadata.RemotePath;
import io.skerry.proto.rpc.OpenFileReply;

/// Opens a file for reading, in one round trip: attributes, extents, keys, capabilities and
/// addresses.
public record ReaderOpening(DataContext context) {
  public ContentReader open(RemotePath path) throws SkerryException {
    return opened(path, context.calls().opens().open(path), /* held= */ false);
  }

  /// The same, the service holding the file from this moment even if its last name goes.
  ///
  /// @param position of the bytes that will be read first
  public ContentReader openHeld(RemotePath path, long position, int length) throws SkerryException {
    OpenFileReply reply = context.calls().opens().openHeld(path, WantedPage.over(position, length));
    return ContentReader.of(context, path, reply, position, /* held= */ true);
  }

  /// A file that a writer holds, which may have been moved away from its path or have lost its last
  /// name.
  ContentReader open(WriteHold held, WantedPage wanted) throws SkerryException {
    OpenFileReply reply =
        context.calls().opens().open(held.path(), held.inode(), held.handle(), held::fresh, wanted);
    return ContentReader.of(context, held.path(), reply, wanted.from(), /* held= */ false);
  }

  /// A file that the service has opened at its beginning.
  ///
  /// @param held whether it holds it already
  public ContentReader opened(RemotePath path, OpenFileReply reply, boolean held)
      throws SkerryException {
    return ContentReader.of(context, path, reply, 0, held);
  }
}
