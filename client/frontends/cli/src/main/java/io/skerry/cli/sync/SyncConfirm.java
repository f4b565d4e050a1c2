package io.skerry.cli.sync;

import io.skerry.sync.folder.FolderSettings;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Decides on the changes that await confirmation.
@Command(
    name = "confirm",
    header = "Approve or undo the changes that a sync has reported and held.",
    description = {
      "",
      "Approves the reported mass deletion or rewrite, and the upload of the reported files whose"
          + " ignore rule someone else has removed. Anything that was held later is printed and"
          + " needs another confirmation. Runs one pass with the settings of the last run."
    },
    footer = {
      "  skerry sync confirm notes                delete the files on the other side too",
      "  skerry sync confirm --restore notes      get them back"
    })
public final class SyncConfirm extends FolderSubcommand {
  @Option(names = "--restore", description = "Copy the original files back, and approve nothing.")
  private boolean restore;

  @Option(names = "--json", description = "Print the summary as a JSON object.")
  private boolean json;

  @Parameters(index = "0", arity = "0..1", paramLabel = "DIR", description = DIRECTORY_HELP)
  private String directory = ".";

  @Override
  public Integer call() throws IOException {
    FolderSettings settings = find(directory);
    var printer =
        new SyncPrinter(
            terminal(), settings.folder(), new SyncPrinter.Format(json, false, false, false));
    return control(
        settings, folder -> printer.finish(restore ? folder.restoreDeletions() : folder.confirm()));
  }
}
