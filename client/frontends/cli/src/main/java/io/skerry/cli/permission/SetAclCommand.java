package io.skerry.cli.permission;

import io.skerry.cli.config.Operands;
import io.skerry.cli.path.PathCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.transfer.tree.AclChange;
import io.skerry.transfer.tree.AclChange.EntrySpec;
import io.skerry.transfer.tree.TreeChange;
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
    List<EntrySpec> toSet = new ArrayList<>();
    modify.ifPresent(text -> toSet.addAll(AclText.parse(text, /* withPermissions= */ true)));
    List<EntrySpec> toRemove = new ArrayList<>();
    remove.ifPresent(text -> toRemove.addAll(AclText.parse(text, /* withPermissions= */ false)));
    AclChange change = new AclChange(toSet, toRemove, removeAll, removeDefault);
    return forEachPath(
        paths,
        (files, path) ->
            new TreeChange(
                    files,
                    (entry, status) -> change.apply(files.attributes(), entry, status),
                    this::reportEntry)
                .run(Operands.referent(files, path), recursive));
  }
}
