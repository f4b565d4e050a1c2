package io.skerry.cli.mirror;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Quantity;
import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.service.LinkVerification;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Compares both sides of a link.
@Command(
    name = "verify",
    header = "Compare both sides by hash.",
    description =
        "Reads every file in both clusters, and exits with 1 if they differ. A one-way"
            + " link compares its recovery point and then repairs the differences.",
    footer = {"  skerry mirror verify data"})
final class MirrorVerify extends LinkSubcommand {
  @Mixin private LinkRoot root = new LinkRoot();

  @Override
  int run(Skerry admin, MirrorLink link) throws IOException {

    LinkVerification result = operations(admin, link, root).verify();
    List<String> lines =
        new ArrayList<>(result.paths().stream().map(terminal()::sanitize).toList());
    lines.add(
        "compared %d files (%s): %d divergent"
            .formatted(result.files(), Quantity.formatSize(result.bytes()), result.divergent()));
    done(String.join("\n", lines), Optional.of(result));
    return result.divergent() == 0 ? ExitCode.DONE : ExitCode.FAILED;
  }
}
