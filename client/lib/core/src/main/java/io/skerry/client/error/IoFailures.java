package io.skerry.client.error;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/// Describes I/O errors for users, in the words of `strerror` where the JDK reports only a type.
public final class IoFailures {
  private IoFailures() {}

  /// Returns one line, which starts with the path if the exception has one.
  public static String describe(IOException failure) {
    return failure instanceof FileSystemException local && local.getFile() != null
        ? local.getFile() + ": " + reason(local)
        : reason(failure);
  }

  /// Returns the reason, without the path of a local file.
  public static String reason(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "No such file or directory";
    }
    if (failure instanceof AccessDeniedException) {
      return "Permission denied";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "File exists";
    }
    if (failure instanceof NotDirectoryException) {
      return "Not a directory";
    }
    if (failure instanceof DirectoryNotEmptyException) {
      return "Directory not empty";
    }
    if (failure instanceof CharacterCodingException) {
      return "not valid UTF-8";
    }
    if (failure instanceof FileSystemException local && local.getReason() != null) {
      return local.getReason();
    }
    String message = failure.getMessage();
    return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
  }
}
