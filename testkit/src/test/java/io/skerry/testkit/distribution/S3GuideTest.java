package io.skerry.testkit.distribution;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.Requires;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Executes the `skerry` commands of the S3 guide on a new standalone server with default settings.
/// curl performs the transfers, with the profiles that the commands print. The check `s3` runs the
/// whole guide with the real clients.
@Tag("e2e")
@Tag("long")
@Requires(Requires.Feature.CURL)
@Order(3)
class S3GuideTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n# (\\w+)\n(.*?)```");
  private static final Pattern DOWNLOAD =
      Pattern.compile("aws s3 cp s3://(\\S+) -(?: --profile (\\w+))?");
  private static final Pattern UPLOAD = Pattern.compile("echo ('.*') \\| aws s3 cp - s3://(\\S+)");
  private static final Pattern NEW_BUCKET = Pattern.compile("aws s3 mb s3://(\\S+)");

  /// Defines `as USER COMMAND`, `setting PROFILE NAME` and `s3 PROFILE PATH OPTION...`, and creates
  /// the state in which the guide starts.
  private static final String PREAMBLE =
      """
      export PATH=$PWD:$PATH
      as() ( mkdir -p home/$1; export HOME=$PWD/home/$1; cd; \
      unset SKERRY_CONFIG XDG_STATE_HOME XDG_CONFIG_HOME XDG_RUNTIME_DIR; \
      [ $1 = administrator ] || unset SKERRY_DIR; timeout 120 bash -c "$2" )
      setting() { sed -n "/^.profile $1.$/,/^\\[/s/^$2 = //p" ~/.aws/config; }
      s3() { curl -sS --fail-with-body --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 \
      --cacert "$(setting $1 ca_bundle)" \
      -u "$(setting $1 aws_access_key_id):$(setting $1 aws_secret_access_key)" \
      -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -H 'content-type: text/plain' "${@:3}" \
      "$(setting $1 endpoint_url)/$2"; }
      export -f setting s3
      skerry server standalone --port 0 2>server.log &
      until grep -s S3 server.log || ! kill -0 $!; do sleep 0.2; done # prints "S3 endpoint: https:"
      for u in alice bob; do as $u "$(skerry user invite $u --groups team 2>/dev/null)"; done
      skerry mkdir /data/team && skerry share add /data/team group:team --write
      """;

  private static final String EXPORTS =
      """
      as bob 'skerry s3 list --json' # prints "/data/team"
      as bob 'skerry s3 export /s3/reports team' # fails with "user alice has a bucket"
      as bob 'skerry s3 export /data/team/notes/plan.txt plan' # fails with "Not a directory"
      as bob 'skerry s3 export /data/team Team' # fails with "lowercase"
      as bob 'skerry s3 unexport team' # fails with "permitted"
      as alice 'skerry s3 unexport reports' # fails with "skerry rm -r /s3/reports"
      as alice 'skerry s3 serve' # fails with "only an administrator or a gateway"
      skerry mkdir -m 700 /data/private && skerry s3 export /data/private private
      as bob 's3 skerry private' # fails with "AccessDenied"
      as alice 'skerry s3 unexport team && skerry cat /data/team/notes/plan.txt' # prints "Monday"
      as alice 'while s3 skerry team/notes/plan.txt; do sleep 0.2; done' # prints "NoSuchBucket"
      as alice 'while s3 viewer reports/2026/q4.txt; do sleep 1; done' # prints "InvalidAccessKey"
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void twoUsersShareBucketsAndLimitKeys() throws Exception {
    String guide = Files.readString(Transcript.REPOSITORY.resolve("docs/guides/s3.md"));
    List<String> commands = new ArrayList<>(PREAMBLE.lines().toList());
    for (MatchResult block : BLOCK.matcher(guide).results().toList()) {
      for (String line : block.group(2).lines().toList()) {
        String comment = line.contains(" # ") ? line.substring(line.indexOf(" # ")) : "";
        translate(line.replace(comment, "").strip())
            .map(it -> "as " + block.group(1) + " '" + it.replace("'", "'\\''") + "'" + comment)
            .ifPresent(commands::add);
      }
    }
    assertTrue(commands.stream().filter(it -> it.contains("'s3 ")).count() > 5, "no transfers");
    commands.addAll(EXPORTS.lines().toList());
    Transcript.run(directory, commands);
  }

  private static Optional<String> translate(String command) {
    Matcher download = DOWNLOAD.matcher(command);
    Matcher upload = UPLOAD.matcher(command);
    Matcher bucket = NEW_BUCKET.matcher(command);
    if (download.matches()) {
      String profile = Optional.ofNullable(download.group(2)).orElse("skerry");
      return Optional.of("s3 " + profile + ' ' + download.group(1));
    } else if (upload.matches()) {
      return Optional.of("s3 skerry " + upload.group(2) + " -X PUT -d " + upload.group(1));
    } else if (bucket.matches()) {
      return Optional.of("s3 skerry " + bucket.group(1) + " -X PUT");
    }
    return Optional.of(command.replace("KEY", "$(setting viewer aws_access_key_id)"))
        .filter(it -> it.startsWith("skerry ") || it.contains("; skerry "));
  }
}
