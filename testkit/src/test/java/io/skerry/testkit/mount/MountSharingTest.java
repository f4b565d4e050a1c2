package io.skerry.testkit.mount;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.LinkStatus;
import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.console.TestSharedConsole;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/// A member without a role in the namespace works in a shared directory through a mount.
@ResourceLock(TestSharedConsole.LOCK)
class MountSharingTest extends MountFixture {
  /// Ways to save the file `$f`.
  private static final Map<String, String> SAVES =
      Map.of(
          "shell", "echo y >$f",
          "sed", "sed -i s/x/y/ $f",
          "perl", "perl -i -pe s/x/y/ $f",
          "cp", "cp --preserve=mode $f $f.tmp; echo y >$f.tmp; mv $f.tmp $f",
          "aside", "mv $f $f~; echo y >$f; rm $f~",
          "python",
              """
              python3 -c 'import os, sys, tempfile
              fd, draft = tempfile.mkstemp(dir=os.path.dirname(sys.argv[1]))
              os.write(fd, b"y\\n"); os.close(fd); os.replace(draft, sys.argv[1])' $f\
              """);

  @Test
  void onlyADeliberateModeMakesAnEntryPrivate() throws Exception {
    work("rw");
  }

  @Test
  void writeBackFollowsTheSameRule() throws Exception {
    work("writeback");
  }

  private void work(String option) throws Exception {
    LocalCluster servers = cluster.orElseThrow();
    String namespace = "/mount-sharing-" + option;
    try (Skerry admin = servers.connect("admin")) {
      admin.cluster().createNamespace(NamespaceSpec.of(namespace.substring(1)).withOwner("alice"));
    }
    String team = namespace + "/private/team";
    files().createDirectories(team, 0700);
    Contents.write(files(), namespace + "/sibling", new byte[1]);
    Contents.write(files(), namespace + "/private/alone", new byte[1]);
    files().shares().add(team, "user:bob", NamespaceRole.WRITER, _ -> {});
    files().shares().add(namespace + "/private/alone", "user:bob", NamespaceRole.WRITER, _ -> {});
    Path home = Files.createDirectories(directory.resolve("home"));
    mounts.add(
        MountProcess.start(
            CliRun.of(servers, home, List.of("bob")),
            directory.resolve("mnt"),
            "-o",
            option,
            namespace));

    assertEquals(
        "mnt:\nprivate\n\nmnt/private:\nalone\nteam\nedited\nrefused",
        shell(
            directory,
            """
            set -e; ls mnt mnt/private; f=mnt/private/alone; test -w $f; echo edited >$f; cat $f
            cat mnt/sibling 2>/dev/null || echo refused
            """));
    for (String umask : List.of("022", "077")) {
      createAndSave(team + "/" + umask, umask);
      saveLinkedFiles(team + "/" + umask, umask);
    }
  }

  private String run(String umask, String script) throws Exception {
    return shell(
        directory,
        "set -e; umask %1$s; o=$PWD/mnt/private/team/%1$s\n%2$s\necho done"
            .formatted(umask, script));
  }

  /// Runs in one script, so that a write-back mount still has the entries in its cache.
  private void createAndSave(String path, String umask) throws Exception {
    StringBuilder script =
        new StringBuilder(
            """
                mkdir -p local-$$/d $o $o/tar; cd local-$$; echo x >d/f; chmod -R go+rX d
            echo x >secret; chmod 600 secret
            cp -r d $o/cp-r; tar -c d | tar -C $o/tar --no-same-owner --no-same-permissions -x
            git init -q $o/git; cp d/f $o/git; git -c safe.directory='*' -C $o/git add f
            cp --preserve=mode secret $o/preserved; cp secret $o/requested; touch $o/requested
            mkdir -m 700 $o/closed; echo x >$o/closed/f; touch $o/closed; cp $o/closed/f $o/taken
            cp /bin/sh ssh-keygen
            ./ssh-keygen -c "umask 077; echo x >$o/key; echo x >$o/key.pub"
            echo x >$o/diary; chmod 600 $o/diary; sed -i s/x/y/ $o/diary
            echo x >$o/over; cp $o/diary $o/over.new; mv $o/over.new $o/over
            """);
    SAVES.forEach((name, save) -> script.append("f=$o/%s; echo x >$f; %s\n".formatted(name, save)));
    assertEquals("done", run(umask, script.toString()));

    for (String file : SAVES.keySet()) {
      assertEquals("y\n", new String(Contents.read(files(), path + "/" + file), UTF_8), file);
    }
    for (String file :
        List.of("key.pub", "cp-r/f", "tar/d/f", "git/.git/index", "git/.git/config")) {
      Contents.overwrite(files(), path + "/" + file, new byte[1]);
      Contents.write(files(), path + "/" + file + ".new", new byte[1]);
    }
    for (String file :
        List.of("preserved", "requested", "closed/f", "diary", "key", "over", "taken")) {
      assertThrows(SkerryException.class, () -> Contents.read(files(), path + "/" + file), file);
    }
  }

  private void saveLinkedFiles(String path, String umask) throws Exception {
    try (var _ = new TestSharedConsole(cluster.orElseThrow())) {
      for (Map.Entry<String, String> save : SAVES.entrySet()) {
        String file = path + "/linked-" + save.getKey();
        Contents.write(files(), file, "x\n".getBytes(UTF_8));
        files().shares().createLink(file, Duration.ZERO, "", "");
        assertEquals(
            "done", run(umask, "f=$o/linked-" + save.getKey() + "; " + save.getValue()), file);
        assertEquals("y\n", new String(Contents.read(files(), file), UTF_8), file);
        assertEquals(
            List.of(file), files().shares().links(file).stream().map(LinkStatus::path).toList());
      }
    }
  }
}
