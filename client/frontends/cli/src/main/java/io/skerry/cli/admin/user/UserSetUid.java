package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.Reassigned;
import io.skerry.json.Json;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Changes the uid of a user.
@Command(
    name = "set-uid",
    header = "Change a user's uid, also in all files.",
    description =
        "Changes owners, ACLs, roles, trash and history. The user also gets the files that already"
            + " have the new uid. The user is suspended until the command completes; if it is"
            + " interrupted, repeat it. Multi-user mounts match the user by this uid.",
    footer = {"  skerry --as admin user set-uid carol 5001"})
public final class UserSetUid extends AdminCommand {
  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "UID",
      converter = PosixIdConverter.class,
      description = "The new user ID.")
  private int uid;

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    Reassigned result = cluster.setUid(name, uid);
    String message =
        "%s has uid %s; changed %d file(s)"
            .formatted(name, Integer.toUnsignedString(uid), result.files());
    printLine(json ? Json.text(result) : message);
  }
}
