package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Terminal;
import io.skerry.client.config.ClientConfigFile;
import io.skerry.client.config.Yaml;
import io.skerry.localcluster.NodeFiles;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/// Options of `init` and `backup restore` that specify the initial metadata servers and the output
/// directory.
final class InitialServers {
  private static final Pattern SERVER =
      Pattern.compile("([a-z0-9-]+)=([^:@\\[]+|\\[[^@\\]]+])(?::([0-9]{1,5}))?(?:@([a-z0-9-]+))?");
  private static final int DEFAULT_PORT = 9400;
  static final int MAX_PORT = 65_533;

  @Option(
      names = "--metadata",
      paramLabel = "NAME=HOST[:PORT][@SITE]",
      required = true,
      description =
          "A metadata server; repeat for each. Three tolerate one failure, five tolerate two. Uses"
              + " PORT (default: 9400) for gRPC, PORT+1 for join requests and PORT+2 for monitoring"
              + " on the loopback address.")
  private List<String> metadata = List.of();

  @Option(names = "--dir", paramLabel = "DIR", description = "Output directory (default: skerry).")
  private String directory = "skerry";

  /// Returns the output directory.
  Path dir(CommandContext context) {
    return context.normalizedPath(directory);
  }

  /// Returns the path of the master key file in the output directory. It may not exist yet.
  Path masterKey(CommandContext context) {
    return dir(context).resolve("keys").resolve("master.key");
  }

  /// Copies an existing master key file into the output directory.
  void importMasterKey(CommandContext context, Path source) throws IOException {
    if (!Files.isReadable(source) || Files.isDirectory(source)) {
      throw CommandException.of(source + ": not a readable file");
    }
    Path key = masterKey(context);
    if (Files.exists(key) && Files.mismatch(key, source) >= 0) {
      throw CommandException.of(key + ": already contains a different key; choose another --dir");
    }
    if (!Files.exists(key)) {
      NodeFiles.createPrivateDir(dir(context));
      NodeFiles.createPrivateDir(dir(context).resolve("keys"));
      NodeFiles.writePrivate(key, Files.readString(source));
    }
  }

  /// Writes the server directories and adds the admin identity to the user's configuration.
  ///
  /// @param values entries of the spec file, to which the servers and the administrator are added
  /// @return the cluster name
  String write(CommandContext context, Map<String, Object> values, int timeoutSeconds)
      throws IOException {
    Path dir = dir(context);
    Path admin = dir.resolve("admin");
    List<Object> servers = new ArrayList<>();
    List<String> addresses = new ArrayList<>();
    for (String text : metadata) {
      servers.add(parseServer(text, dir, addresses));
    }
    values.put("metadata", servers);
    values.put("admin", Json.object("name", "admin", "directory", admin.toString()));
    NodeFiles.createPrivateDir(dir);
    NodeFiles.createPrivateDir(dir.resolve("keys"));
    Path spec = dir.resolve("init.yaml");
    Files.writeString(spec, Yaml.text(values));
    String cluster = InitRun.run(context, spec, timeoutSeconds);
    IdentityRegistration.register(
        context, new IdentityRegistration.Entry(cluster, addresses, "admin", admin));
    return cluster;
  }

  private Object parseServer(String text, Path dir, List<String> addresses) {
    Matcher matcher = SERVER.matcher(text);
    if (!matcher.matches()) {
      throw CommandException.usage(
          "--metadata "
              + text
              + ": expected NAME=HOST[:PORT][@SITE], with any IPv6 address in brackets");
    }
    int port = matcher.group(3) == null ? DEFAULT_PORT : Integer.parseInt(matcher.group(3));
    if (port < 1 || port > MAX_PORT) {
      throw CommandException.usage(
          "--metadata " + text + ": the port must be between 1 and " + MAX_PORT);
    }
    String host = HostPort.stripBrackets(matcher.group(2));
    addresses.add(new HostPort(host, port).toString());
    return Json.object(
        "node",
        matcher.group(1),
        "site",
        matcher.group(4) == null ? "a" : matcher.group(4),
        "rack",
        "r" + addresses.size(),
        "host",
        host,
        "port",
        port,
        "joinPort",
        port + 1,
        "statusPort",
        port + 2,
        "directory",
        dir.resolve(matcher.group(1)).toString());
  }

  /// Prints instructions for starting the servers.
  void printNextSteps(CommandContext context) {
    Terminal terminal = context.terminal();
    terminal.line(
        "identity admin added to " + ClientConfigFile.of(context.processEnvironment()).path());
    terminal.line("next, run skerry server metadata --config FILE on each metadata server:");
    for (String text : metadata) {
      String node = text.substring(0, text.indexOf('='));
      Path file = dir(context).resolve(node).resolve("conf/metadata.yaml");
      terminal.line("  " + node + ": " + file);
    }
  }
}
