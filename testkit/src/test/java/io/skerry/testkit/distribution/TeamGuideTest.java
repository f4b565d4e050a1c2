package io.skerry.testkit.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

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

/// Executes the guide "Share a folder with your team" on a new standalone server with default
/// settings. The first line of each block names its user, who has a separate home directory.
@Tag("e2e")
@Order(3)
class TeamGuideTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n# (\\w+)\n(.*?)```");
  private static final Pattern INVITATION = Pattern.compile("skerry user invite (\\w+).*");
  private static final Pattern PRINTS = Pattern.compile("(.*) # prints \"(.*)\"");

  /// Defines `as USER COMMAND`. The two umasks differ, and only the administrator knows the server.
  private static final String PREAMBLE =
      """
      export PATH=$PWD:$PATH;
      trap 'for u in alice bob; do as $u "skerry sync stop"; done; skerry dev stop' EXIT
      as() ( mkdir -p home/$1; export HOME=$PWD/home/$1; cd; \
      unset SKERRY_CONFIG XDG_STATE_HOME XDG_CONFIG_HOME XDG_RUNTIME_DIR; \
      [ $1 = administrator ] || unset SKERRY_DIR; \
      [ $1 = bob ] && umask 077 || umask 022; timeout 120 bash -c "$2" )
      skerry server standalone --port 0 2>server.log &
      until grep -s ready server.log || ! kill -0 $!; do sleep 0.2; done # prints "ready"
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void twoUsersEditOneFolderAndTheThirdIsRefused() throws Exception {
    String guide = Files.readString(Transcript.REPOSITORY.resolve("docs/guides/team.md"));
    String setUp = guide.substring(0, guide.indexOf("## Work together"));
    assertEquals(
        8, BLOCK.matcher(setUp).results().mapToLong(it -> it.group(2).lines().count()).sum());

    List<String> commands = new ArrayList<>(PREAMBLE.lines().toList());
    for (MatchResult block : BLOCK.matcher(guide).results().toList()) {
      block.group(2).lines().forEach(line -> commands.add(command(block.group(1), line)));
    }
    Transcript.run(directory, commands);
  }

  private static String command(String user, String line) {
    Matcher invitation = INVITATION.matcher(line);
    Matcher prints = PRINTS.matcher(line);
    String command = line.replace("skerry join TOKEN", "eval $(cat ../" + user + ".invitation)");
    if (invitation.matches()) {
      command = line + " >../" + invitation.group(1) + ".invitation";
    } else if (prints.matches()) {
      // The daemons work in the background.
      command =
          "until %s | grep -Fe '%s'; do sleep 1; done".formatted(prints.group(1), prints.group(2));
    }
    String comment = line.contains(" # ") ? line.substring(line.indexOf(" # ")) : "";
    return "as " + user + " '" + command.replace(comment, "").replace("'", "'\\''") + "'" + comment;
  }
}
