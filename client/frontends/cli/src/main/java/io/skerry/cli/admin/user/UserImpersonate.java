package io.skerry.cli.admin.user;

import io.skerry.cli.config.AdminCommand;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.admin.AccountChange;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.IdRange;
import io.skerry.client.admin.UserAccount;
import io.skerry.json.Json;
import io.skerry.proto.types.PosixId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Sets the uids that a user may impersonate.
@Command(
    name = "impersonate",
    header = "Allow a user to impersonate others, as a multi-user mount does.",
    description = {
      "The list replaces the previous one and takes effect immediately.",
      "Impersonation applies to file operations, which run with the impersonated user's permissions"
          + " and never with administrator privileges. Administrators can always impersonate."
    },
    footer = {
      "  skerry --as admin user impersonate gateway alice,bob",
      "  skerry --as admin user impersonate gateway all",
      "  skerry --as admin user impersonate gateway none"
    })
public final class UserImpersonate extends AdminCommand {
  private static final Pattern RANGE = Pattern.compile("(\\d{1,10})(?:-(\\d{1,10}))?");
  private static final IdRange ALL = new IdRange(1, PosixId.MAX);

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Parameters(
      index = "1",
      paramLabel = "USERS",
      description =
          "Users who may be impersonated: comma-separated names, uids and uid ranges, or none or"
              + " all.")
  private String users = "";

  @Override
  protected void run(ClusterAdmin cluster) throws IOException {
    List<IdRange> ranges = ranges(cluster);
    List<String> warnings =
        cluster
            .credentials()
            .mirrorWarnings(AccountChange.Kind.SET_IMPERSONATION.of(name).withRanges(ranges));
    UserAccount user = cluster.setImpersonation(name, ranges);
    String message =
        user.name() + " may impersonate: " + UserList.formatImpersonation(user, "none");
    printLine(json ? Json.text(user) : message);
    terminal().warn(warnings);
  }

  private List<IdRange> ranges(ClusterAdmin cluster) throws IOException {
    if (users.equals("none")) {
      return List.of();
    }
    if (users.equals("all")) {
      return List.of(ALL);
    }
    List<UserAccount> accounts = cluster.users();
    List<IdRange> ranges = new ArrayList<>();
    for (String item : users.split(",", -1)) {
      Optional<UserAccount> user = accounts.stream().filter(u -> u.name().equals(item)).findFirst();
      ranges.add(
          user.isPresent() ? new IdRange(user.get().uid(), user.get().uid()) : parseRange(item));
    }
    return ranges;
  }

  private static IdRange parseRange(String item) {
    Matcher matcher = RANGE.matcher(item);
    if (!matcher.matches()) {
      throw CommandException.usage("\"" + item + "\" is not a user name, uid or uid range");
    }
    long first = Long.parseLong(matcher.group(1));
    long last = matcher.group(2) == null ? first : Long.parseLong(matcher.group(2));
    if (last < first || last > Integer.toUnsignedLong(PosixId.MAX)) {
      throw CommandException.usage(
          item + ": a uid range must be ascending and must not exceed 4294967294");
    }
    return new IdRange((int) first, (int) last);
  }
}
