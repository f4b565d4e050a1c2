package io.skerry.syncdaemon.jobs;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ShellCommand;
import io.skerry.sync.OfflineException;
import io.skerry.syncdaemon.desktop.Notification;
import java.nio.file.Path;
import java.security.cert.CertificateExpiredException;
import java.time.Duration;

/// The conditions of a job that the user is notified of, and their texts.
enum AlertKind {
  CONFLICT,
  DELETION,
  EXPOSED,
  /// The certificate has expired or was revoked, or the account is suspended.
  LOGIN,
  FILE_ERROR,
  FAILED,
  OFFLINE;

  /// Classifies the failure of a pass.
  static AlertKind of(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException
          || (cause instanceof SkerryException e
              && (e.errorCode() == ErrorCode.UNAUTHENTICATED
                  || e.errorCode() == ErrorCode.SUSPENDED))) {
        return LOGIN;
      }
    }
    return failure instanceof OfflineException ? OFFLINE : FAILED;
  }

  /// Returns how long a condition must last. Those that need the user do not end by themselves.
  Duration delay() {
    return switch (this) {
      case CONFLICT, DELETION, EXPOSED, LOGIN -> Duration.ZERO;
      case FILE_ERROR, FAILED -> Duration.ofMinutes(1);
      case OFFLINE -> Duration.ofHours(1);
    };
  }

  /// The command contains only what the user has chosen, never the name of a synchronized file.
  Notification notification(Job job, String detail) {
    String name = job.name();
    Path folder = job.settings().folder();
    String title =
        switch (this) {
          case CONFLICT -> "conflict in " + name;
          case DELETION -> "deletions or rewrites in " + name + " await confirmation";
          case EXPOSED -> "uploads from " + name + " await confirmation";
          case LOGIN -> "the login of " + job.selection().identity() + " is no longer valid";
          case FILE_ERROR -> "files in " + name + " are not synchronized";
          case FAILED -> name + " cannot be synchronized";
          case OFFLINE -> name + " has been offline for an hour";
        };
    Object command =
        switch (this) {
          case CONFLICT -> ShellCommand.of("skerry sync conflicts %s", folder);
          case DELETION ->
              ShellCommand.of("skerry sync confirm --restore %s", folder)
                  + " (without --restore if this was intended)";
          case LOGIN -> "skerry login URL, or skerry join with a new token";
          case EXPOSED, FILE_ERROR -> ShellCommand.of("skerry sync log %s", name);
          case FAILED, OFFLINE -> ShellCommand.of("skerry sync status %s", name);
        };
    return new Notification("Skerry: " + title, detail, "Run: " + command);
  }
}
