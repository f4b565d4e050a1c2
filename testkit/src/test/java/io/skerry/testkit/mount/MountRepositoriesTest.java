package io.skerry.testkit.mount;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Alice runs Git and Mercurial on a mount, in a directory to which bob can write.
class MountRepositoriesTest extends MountFixture {
  private static final String TOP = "/mount-repositories";

  /// Alice's local uid is not the one that this mount shows. The commands append to `ran`.
  private static final String PREAMBLE =
      """
      export HOME=$PWD RAN=$PWD/ran GIT_CONFIG_NOSYSTEM=1; : >$RAN
      printf '[safe]\\ndirectory=*\\n[user]\\nname=a\\nemail=a@b\\n' >.gitconfig
      hook() { printf '#!/bin/sh\\necho %s >>$RAN\\n' $2 >$1; chmod +x $1; }
      commit() { git commit -q --allow-empty -m m; }
      """;

  private static final String BOBS_SETTINGS = "[alias]\nx = !echo bob >>$RAN\n";
  private static final String BOBS_HOOK = "#!/bin/sh\necho bob >>$RAN\n";

  private String output = "";

  /// Returns whose commands a script has run.
  private String ran(String script) throws Exception {
    output = shell(directory, PREAMBLE + script);
    return String.join(" ", Files.readAllLines(directory.resolve("ran")));
  }

  private MountProcess mount(String name, String options) throws IOException {
    Path home = Files.createDirectories(directory.resolve("home"));
    CliRun cli = CliRun.of(cluster.orElseThrow(), home, List.of("alice"));
    mounts.add(MountProcess.start(cli, directory.resolve(name), "-o", options, TOP));
    return mounts.getLast();
  }

  private static void edit(FileSystem bob, String path, String text) throws IOException {
    long inode = bob.stat(TOP + path).inode();
    Contents.overwrite(bob, TOP + path, text.getBytes(UTF_8));
    assertEquals(inode, bob.stat(TOP + path).inode());
  }

  private static void plant(FileSystem bob, String path, String text) throws IOException {
    Contents.overwrite(bob, TOP + path, text.getBytes(UTF_8));
    bob.setMode(TOP + path, 0755);
  }

  @Test
  void onlyTheCallersOwnHooksAndSettingsRun() throws Exception {
    try (Skerry admin = cluster.orElseThrow().connect("admin")) {
      admin.cluster().createNamespace(NamespaceSpec.of(TOP.substring(1)).withOwner("alice"));
    }
    files().createDirectory(TOP + "/team", 0755);
    files().shares().add(TOP + "/team", "user:bob", NamespaceRole.WRITER, _ -> {});
    MountProcess mount = mount("mnt", "writeback");
    String own =
        """
        set -e; cd mnt/team; git init -q --template= a; cd a; mkdir .git/hooks tools
        git config alias.x '!echo alias >>$RAN'; hook .git/hooks/pre-commit hook; git x; commit
        git clone -q --template= . ../b; cd ../b; mkdir .git/hooks tools; hook tools/check linked
        ln -s ../../tools/check .git/hooks/pre-commit; commit
        git clone -q --template= . ../c; cd ../c; mkdir tools; hook tools/pre-commit tree
        git config core.hooksPath tools; commit
        cd ..; mkdir -p plain/hooks h/.hg
        printf '[alias]\\nx = !true\\n' >h/.hg/hgrc; cat h/.hg/hgrc
        sync .
        """;
    assertEquals("alias hook linked tree", ran(own), output + mount.log());
    try (Skerry colleague = cluster.orElseThrow().connect("bob")) {
      refusesWhatBobChanges(colleague.files(), mount);
      refusesWhatBobMoves(colleague.files());
    }
    mount("trusting", "trust_repositories");
    assertEquals("bob", ran("cd trusting/team/plain; git x"));
  }

  private void refusesWhatBobChanges(FileSystem bob, MountProcess mount) throws Exception {
    edit(bob, "/team/a/.git/hooks/pre-commit", BOBS_HOOK);
    edit(bob, "/team/b/tools/check", BOBS_HOOK);
    edit(bob, "/team/c/tools/pre-commit", BOBS_HOOK);
    assertEquals("alias", ran("for r in a b c; do (cd mnt/team/$r; git x; commit); done"));
    assertTrue(
        mount.log().contains(TOP + "/team/a/.git/hooks/pre-commit: another user"), mount.log());

    bob.delete(TOP + "/team/a/.git/config");
    plant(bob, "/team/a/.git/config", BOBS_SETTINGS);
    plant(bob, "/team/script", BOBS_HOOK);
    bob.delete(TOP + "/team/b/.git/hooks/pre-commit");
    bob.createSymbolicLink(TOP + "/team/b/.git/hooks/pre-commit", "../../../script");
    assertEquals("", ran("cd mnt/team/a; git x; cd ../b; commit"));

    plant(bob, "/team/plain/config", BOBS_SETTINGS);
    plant(bob, "/team/plain/hooks/use.js", "text");
    assertEquals("text", shell(directory, "cd mnt/team/plain; cat config >/dev/null; cat hooks/*"));
    plant(bob, "/team/plain/HEAD", "ref: refs/heads/main\n");
    bob.createDirectory(TOP + "/team/plain/objects", 0755);
    bob.createDirectory(TOP + "/team/plain/refs", 0755);
    assertEquals("", ran("cd mnt/team/plain; git x"));

    edit(bob, "/team/h/.hg/hgrc", "[hooks]\npre-log = echo bob\n");
    assertFalse(shell(directory, "cat mnt/team/h/.hg/hgrc").contains("bob"));
    edit(bob, "/team/c/.git/config", "[user]\nname = bob\n");
    assertEquals("bob", ran("cd mnt/team/c; git config user.name >>$RAN"));

    String repair = "cd mnt/team/a; rm .git/config .git/hooks/*; hook .git/hooks/pre-commit again";
    assertEquals("again", ran(repair + "; commit"), output);
  }

  private void refusesWhatBobMoves(FileSystem bob) throws Exception {
    String app = TOP + "/team/d/";
    ran(
        "cd mnt/team; git init -q --template= d; cd d; mkdir .git/hooks x; hook x/pre-commit moved;"
            + " sync .");
    bob.createLink(app + ".git/hooks/pre-commit", app + "x/pre-commit");
    assertEquals(
        "", ran("cd mnt/team/d; commit; rm .git/hooks/* x/*; hook x/pre-commit moved; sync ."));
    bob.rename(app + "x/pre-commit", app + ".git/hooks/pre-commit", false);
    assertEquals("", ran("cd mnt/team/d; commit; mv .git/hooks/pre-commit x; sync ."));
    bob.rename(app + "x", app + ".git/hooks", true);
    assertEquals("", ran("cd mnt/team/d; commit"));
    ran("cd mnt/team/d; mv .git/hooks x; mv x .git/hooks; sync .");
    bob.rename(TOP + "/team/d", TOP + "/team/e", false);
    assertEquals("moved", ran("cd mnt/team/e; commit"), output);
  }
}
