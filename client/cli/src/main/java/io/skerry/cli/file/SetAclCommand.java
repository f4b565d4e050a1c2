package io.skerry.cli.file;

import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.FileAcls;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Changes access control lists.
@Command(
    name = "setfacl",
    header = "Modify access control lists (ACLs).",
    footerHeading = "%nExamples:%n",
    footer = {
      "  skerry setfacl -m user:bob:rw- /demo/report.pdf",
      "  skerry setfacl -R -m group:staff:r-x,d:group:staff:r-x /demo/photos",
      "  skerry setfacl -x user:bob /demo/report.pdf",
      "  skerry setfacl -b /demo/report.pdf       keep only the permission bits"
    })
public final class SetAclCommand implements Callable<Integer> {
  @Option(
      names = {"-m", "--modify"},
      paramLabel = "ENTRIES",
      description = "Add or modify entries: user:NAME:rw-, group:NAME:r-x, mask::rw-. Prefix with d: for the default ACL.")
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

  private final ForEachPath each;

  public SetAclCommand(CommandContext shell) {
    this.each = new ForEachPath(shell);
  }

  @Override
  public Integer call() {
    if (modify.isEmpty() && remove.isEmpty() && !removeAll && !removeDefault) {
      throw CommandException.usage("setfacl: one of -m, -x, -b or -k is required");
    }
    List<AclText.Wish> wanted = new ArrayList<>();
    modify.ifPresent(text -> wanted.addAll(AclText.parse(text, /* withPermissions= */ true)));
    List<AclText.Wish> unwanted = new ArrayList<>();
    remove.ifPresent(text -> unwanted.addAll(AclText.parse(text, /* withPermissions= */ false)));
    return each.run(paths, (files, path) -> change(files, path, wanted, unwanted));
  }

  private void change(
      FileSystem files, RemotePath path, List<AclText.Wish> wanted, List<AclText.Wish> unwanted)
      throws IOException {
    TreeChange.Change one =
        (entry, status) -> {
          if (!status.isSymbolicLink()) {
            change(files, entry, status.isDirectory(), new Wishes(wanted, unwanted));
          }
        };
    new TreeChange(each, files, one)
        .run(files.stat(path.path(), recursive ? LinkPolicy.KEEP : LinkPolicy.FOLLOW), recursive);
  }

  private record Wishes(List<AclText.Wish> wanted, List<AclText.Wish> unwanted) {
    boolean about(boolean byDefault) {
      return wanted.stream().anyMatch(wish -> wish.byDefault() == byDefault)
          || unwanted.stream().anyMatch(wish -> wish.byDefault() == byDefault);
    }
  }

  private void change(FileSystem files, String path, boolean directory, Wishes wishes)
      throws IOException {
    FileAcls lists = files.attributes().acl(path);
    if (removeAll || wishes.about(false)) {
      AclEdit edit = new AclEdit(lists.access(), removeAll);
      edit.apply(wishes.wanted(), wishes.unwanted(), /* defaultAcl= */ false);
      files.attributes().setAcl(path, edit.entries());
    }
    boolean clears = removeAll || removeDefault;
    if (!directory || (!clears && !wishes.about(true))) {
      return;
    }
    AclEdit edit = new AclEdit(clears ? List.of() : lists.defaults(), /* minimal= */ false);
    if (wishes.about(true)) {
      edit.complete(lists.access());
      edit.apply(wishes.wanted(), wishes.unwanted(), /* defaultAcl= */ true);
    }
    if (wishes.about(true) || !lists.defaults().isEmpty()) {
      files.attributes().setDefaultAcl(path, edit.entries());
    }
  }
}
