package io.skerry.metadata.health;

import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.ActivityReader;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ShellCommand;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Many files that one credential has replaced with ciphertext, and that are still encrypted.
///
/// @param directory contains all of them; empty for the root, or else starts with a slash
/// @param since the time of the first change
/// @param event sequence number of a change to one of them
public record MassRewrite(
    Namespace namespace, Writer writer, int files, String directory, Instant since, long event) {

  /// @param impersonated whether other users may share the credential
  public record Writer(Author author, boolean impersonated) {}

  /// Returns the problem for those who may see neither the files nor who changed them.
  public HealthProblem anonymousProblem() {
    return problem(
        "many files were replaced with data that looks encrypted",
        "an administrator sees who did it, and how to undo it, with: skerry health");
  }

  /// Returns the problem with the user, the credential and the command that undoes the changes.
  public HealthProblem problem() {
    Author author = writer.author();
    List<ShellCommand> options = new ArrayList<>();
    if (writer.impersonated() || author.device().isEmpty()) {
      options.add(ShellCommand.of("--user %s", author.user()));
    }
    author.device().ifPresent(it -> options.add(ShellCommand.of("--device %s", it.id())));
    String path = '/' + namespace.name() + directory;
    return problem(
        "%s%s replaced %d files with data that looks encrypted"
            .formatted(author.user(), author.device().map(MassRewrite::using).orElse(""), files),
        "unless that was intended, revoke the credential and run: "
            + ShellCommand.of("skerry undo %s %s --since %s", path, options, since));
  }

  private HealthProblem problem(String description, String remedy) {
    return new HealthProblem(
        ProblemCode.MASS_REWRITE, Subject.namespace(namespace.name()), description, "", remedy);
  }

  private static String using(Author.Device device) {
    String note = device.note().isEmpty() ? "" : " (" + device.note() + ')';
    return ", using " + device.kind().noun() + ' ' + device.id() + note + ',';
  }

  /// Returns whether the activity shows a caller one of the changes, and thus its author and the
  /// directories above it.
  ///
  /// @param caller with its grants in the namespace
  public boolean isVisibleTo(StateReader state, Caller caller) {
    try {
      return caller.isAdministrator()
          || ((caller.grants().confers(NamespaceRole.READER)
                  || Permissions.hasRole(caller, namespace, NamespaceRole.READER))
              && new ActivityReader(state, caller, namespace.id())
                  .find(event)
                  .flatMap(ActivityReader.Change::to)
                  .isPresent());
    } catch (RejectedException e) {
      return false;
    }
  }
}
