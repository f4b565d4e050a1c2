package io.skerry.client.nio;

import io.skerry.client.FileAttributes;
import io.skerry.client.LinkPolicy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Exposes a file's `user.*` extended attributes, without the prefix.
record UserView(SkerryPath path, LinkPolicy links) implements UserDefinedFileAttributeView {
  private static final String PREFIX = "user.";

  @Override
  public String name() {
    return "user";
  }

  @Override
  public List<String> list() throws IOException {
    String clientPath = Attributes.xattrPath(path, links);
    List<String> names = new ArrayList<>();
    for (String name : NioExceptions.call(path, () -> path.files().attributes().list(clientPath))) {
      if (name.startsWith(PREFIX)) {
        names.add(name.substring(PREFIX.length()));
      }
    }
    return names;
  }

  Map<String, byte[]> readAll() throws IOException {
    String clientPath = Attributes.xattrPath(path, links);
    Map<String, byte[]> values = new LinkedHashMap<>();
    NioExceptions.call(path, () -> path.files().attributes().getAll(clientPath))
        .forEach((name, value) -> {
          if (name.startsWith(PREFIX)) {
            values.put(name.substring(PREFIX.length()), value);
          }
        });
    return values;
  }

  byte[] value(String name) throws IOException {
    String clientPath = Attributes.xattrPath(path, links);
    return NioExceptions.call(path, () -> path.files().attributes().get(clientPath, PREFIX + name));
  }

  @Override
  public int size(String name) throws IOException {
    return value(name).length;
  }

  @Override
  public int read(String name, ByteBuffer target) throws IOException {
    byte[] value = value(name);
    if (value.length > target.remaining()) {
      throw new FileSystemException(
          path.toString(),
          null,
          "buffer too small: the attribute has "
              + value.length
              + " bytes, but the buffer can hold only "
              + target.remaining());
    }
    target.put(value);
    return value.length;
  }

  @Override
  public int write(String name, ByteBuffer source) throws IOException {
    String clientPath = Attributes.xattrPath(path, links);
    byte[] value = new byte[source.remaining()];
    source.duplicate().get(value);
    NioExceptions.run(
        path,
        () ->
            path.files()
                .attributes()
                .set(clientPath, PREFIX + name, value, FileAttributes.SetMode.ANY));
    source.position(source.limit());
    return value.length;
  }

  @Override
  public void delete(String name) throws IOException {
    String clientPath = Attributes.xattrPath(path, links);
    NioExceptions.run(path, () -> path.files().attributes().remove(clientPath, PREFIX + name));
  }
}
