package io.skerry.testkit.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.testkit.cluster.Requires;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Executes the guide "Survive the loss of a site" on new standalone servers with default settings.
/// The first line of each block names its site or user, each with a separate home directory.
@Tag("e2e")
@Tag("long")
@Requires({Requires.Feature.CURL, Requires.Feature.FUSE})
@Order(3)
class DisasterRecoveryGuideTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n# ([\\w-]+)\n(.*?)```");
  private static final Pattern INVITATION = Pattern.compile("skerry user invite (\\w+).*");
  private static final Pattern DOWNLOAD = Pattern.compile("aws s3 cp s3://(\\S+) - .*");
  private static final Pattern EXPECTED = Pattern.compile(" *# (prints|fails with) \"(.*)\"");

  /// Defines `as USER COMMAND`, `start SITE`, `move_dns SITE` and `s3 PATH`. The S3 client keeps
  /// its profile, and only connects to where the name now leads.
  private static final String PREAMBLE =
      """
      export PATH=$PWD:$PATH TOP=$PWD; \
      trap 'as alice "skerry sync stop"; fusermount3 -uz home/bob/team; \
      kill $(jobs -p) $(cat service.pid); wait' EXIT
      as() ( mkdir -p home/$1; export HOME=$PWD/home/$1; cd; \
      unset SKERRY_CONFIG SKERRY_DIR XDG_STATE_HOME XDG_CONFIG_HOME XDG_RUNTIME_DIR; \
      [ $1 = alice -o $1 = bob ] || export SKERRY_DIR=~/server; timeout 180 bash -c "$2" )
      start() { HOME=$PWD/home/$1 skerry server standalone --dir home/$1/server --port 0 \
      --no-loopback-tls 2>$1.log & }
      ready() { timeout 180 sh -c "until grep -s 'S3 endpoint' $1.log; do sleep 0.2; done"; }
      move_dns() { sed -n 's|.*S3 endpoint: http://\\([0-9.:]*\\).*|\\1|p' $1.log >dns; }
      setting() { sed -n "s/^$1 = //p" ~/.aws/config; }
      s3() { curl -sS --fail-with-body --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 \
      -u "$(setting aws_access_key_id):$(setting aws_secret_access_key)" \
      -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' --connect-to "::$(cat $TOP/dns)" \
      "$(setting endpoint_url)/$1"; }
      export -f setting s3
      mkdir -p home/{paris,lyon,new-paris}; start paris; start lyon; ready paris && ready lyon
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void everybodyCarriesOnAfterOneCommandAndMovesToTheNewSite() throws Exception {
    String guide =
        Files.readString(Transcript.REPOSITORY.resolve("docs/guides/disaster-recovery.md"));
    List<String> commands = new ArrayList<>(PREAMBLE.lines().toList());
    for (MatchResult block : BLOCK.matcher(guide).results().toList()) {
      for (String line : block.group(2).lines().toList()) {
        if (line.startsWith("skerry mirror token data")) {
          commands.add("ready new-paris");
        }
        commands.add(command(block.group(1), line));
        if (line.startsWith("skerry dev stop")) {
          commands.add("test ! -e home/paris/server/keys && move_dns lyon && start new-paris");
        } else if (line.startsWith("skerry mirror switchover")) {
          commands.add("move_dns new-paris");
        }
      }
    }
    commands.add("as alice 'test \"$(ls ~/team)\" = plan.txt'");
    commands.add("as new-paris 'skerry mirror verify data' # prints \"0 divergent\"");
    assertEquals(2, commands.stream().filter(it -> it.contains(" s3 team/")).count());
    Transcript.run(directory, commands);
  }

  private static String command(String user, String line) {
    Matcher expected = EXPECTED.matcher(line);
    boolean checked = expected.find();
    String command = translate(user, checked ? line.substring(0, expected.start()) : line);
    if (checked) {
      // The daemons and the service work in the background.
      String negation = expected.group(1).equals("prints") ? "" : "! ";
      command =
          "until %s%s &>out && grep -F '%s' out; do sleep 1; done"
              .formatted(negation, command, expected.group(2));
    }
    return "as " + user + " '" + command.replace("'", "'\\''") + "'";
  }

  private static String translate(String user, String command) {
    Matcher invitation = INVITATION.matcher(command);
    Matcher download = DOWNLOAD.matcher(command);
    if (invitation.matches()) {
      return command + " >../" + invitation.group(1) + ".invitation";
    } else if (download.matches()) {
      return "s3 " + download.group(1);
    }
    return command
        .replace("skerry join TOKEN", "eval $(cat ../" + user + ".invitation)")
        .replaceAll("(>|--token-file )token", "$1../token")
        .replace("mirror run &", "mirror run &>$TOP/service.log & echo $! >$TOP/service.pid");
  }
}
