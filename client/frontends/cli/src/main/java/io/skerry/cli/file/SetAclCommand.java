package io.skerry.cli.file;

import io.skerry.cli.config.Operands;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileAcls;
import io.skerry.client.FileSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Changes access control lists.
@Command(
    name = "setfacl",
    header = "Modify access control lists (ACLs).",
    footer = {
      "  skerry setfacl -m user:bob:rw- /demo/report.pdf",
      "  skerry setfacl -R -m group:staff:rX,d:group:staff:rX /demo/photos",
      "  skerry setfacl -x user:bob /demo/report.pdf",
      "  skerry setfacl -b /demo/report.pdf       keep only the permission bits"
    })
public final class SetAclCommand extends PathCommand {
  @Option(
      names = {"-m", "--modify"},
      paramLabel = "ENTRIES",
      description =
          "Add or modify entries: user:NAME:rw-, group:NAME:r-x, mask::rw-. Prefix with d: for the"
              + " default ACL. X is x for directories and for files that are already executable.")
  private Optional<String> modify = Optional.empty();

  @Option(
      names = {"-x", "--remove"},
      paramLabel = "ENTRIES",
      description = "Remove entries: user:NAME, group:NAME. Prefix with d: for the default ACL.")
  private Optional<String> remove = Optional.empty();

  @Option(
      names = {"-b", "--remove-all"},
      description = "Remove all entries except owner, group and other.")
  private boolean removeAll;

  @Option(
      names = {"-k", "--remove-default"},
      description = "Remove the default ACL.")
  private boolean removeDefault;

  @Option(
      names = {"-R", "--recursive"},
      description = "Change directories and their contents recursively.")
  private boolean recursive;

  @Parameters(paramLabel = "PATH", arity = "1..*", description = "Files or directories.")
  private List<String> paths = List.of();

  @Override
  public Integer call() {
    if (modify.isEmpty() && remove.isEmpty() && !removeAll && !removeDefault) {
      throw CommandException.usage("setfacl: one of -m, -x, -b or -k is required");
    }
    List<AclText.EntrySpec> toSet = new ArrayList<>();
    modify.ifPresent(text -> toSet.addAll(AclText.parse(text, /* withPermissions= */ true)));
    List<AclText.EntrySpec> toRemove = new ArrayList<>();
    remove.ifPresent(text -> toRemove.addAll(AclText.parse(text, /* withPermissions= */ false)));
    return forEachPath(paths, (files, path) -> change(files, path, toSet, toRemove));
  }

  private void change(
      FileSystem files,
      RemotePath path,
      List<AclText.EntrySpec> toSet,
      List<AclText.EntrySpec> toRemove)
      throws IOException {
    TreeChange.Change editAcl =
        (entry, status) -> {
          if (!status.isSymbolicLink()) {
            List<AclText.EntrySpec> resolved =
                toSet.stream().map(it -> it.on(status.isDirectory(), status.mode())).toList();
            change(files, entry, status.isDirectory(), new AclChanges(resolved, toRemove));
          }
        };
    new TreeChange(this, files, editAcl).run(Operands.referent(files, path), recursive);
  }

  private record AclChanges(List<AclText.EntrySpec> toSet, List<AclText.EntrySpec> toRemove) {
    boolean affects(boolean defaultAcl) {
      return toSet.stream().anyMatch(spec -> spec.defaultAcl() == defaultAcl)
          || toRemove.stream().anyMatch(spec -> spec.defaultAcl() == defaultAcl);
    }
  }

  private void change(FileSystem files, String path, boolean directory, AclChanges changes)
      throws IOException {
    FileAcls acls = files.attributes().acl(path);
    if (removeAll || changes.affects(false)) {
      AclEdit edit = new AclEdit(acls.access(), removeAll);
      edit.apply(changes.toSet(), changes.toRemove(), /* defaultAcl= */ false);
      files.attributes().setAcl(path, edit.entries());
    }
    boolean clearDefault = removeAll || removeDefault;
    if (!directory || (!clearDefault && !changes.affects(true))) {
      return;
    }
    AclEdit edit = new AclEdit(clearDefault ? List.of() : acls.defaults(), /* minimal= */ false);
    if (changes.affects(true)) {
      edit.addMissingBaseEntries(new AclEdit(acls.access(), /* minimal= */ true).entries());
      edit.apply(changes.toSet(), changes.toRemove(), /* defaultAcl= */ true);
    }
    if (changes.affects(true) || !acls.defaults().isEmpty()) {
      files.attributes().setDefaultAcl(path, edit.entries());
    }
  }
}
