package io.skerry.testkit.mount;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.support.Contents;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A member without a role in the namespace works in a shared directory through a mount.
class MountSharingTest extends MountFixture {
  @Test
  void copiesAreSharedAndChmodRestricts() throws Exception {
    var servers = cluster.orElseThrow();
    try (Skerry admin = servers.connect("admin")) {
      admin.cluster().createNamespace(NamespaceSpec.of("mount-sharing").withOwner("alice"));
    }
    String team = "/mount-sharing/private/team";
    files().createDirectories(team, 0700);
    Contents.write(files(), "/mount-sharing/sibling", new byte[1]);
    files().shares().add(team, "user:bob", NamespaceRole.WRITER, _ -> {});
    mounts.add(
        MountProcess.start(
            servers, "bob", "/mount-sharing", directory.resolve("mnt"), directory.resolve("home")));

    String script =
        """
        set -e; ls mnt mnt/private; t=$PWD/mnt/private/team
        for mask in 022 077; do
          umask $mask; mkdir -p $mask/d $t/$mask; echo x >$mask/d/f; o=$t/$mask
          echo x >$o/shell; cp $mask/d/f $o/cp; sed -i s/x/y/ $o/cp
          cp -a --no-preserve=ownership $mask/d $o/cp-a
          mkdir $o/tar; tar -C $mask -c d | tar -C $o/tar --no-same-owner -xp
          mv $mask/d $o/mv 2>/dev/null
        done
        umask 022; echo x >secret; chmod 600 secret; cp --preserve=mode secret $t/copied
        echo x >$t/diary; chmod 600 $t/diary; sed -i s/x/y/ $t/diary
        find $t -type f -perm /111; cat mnt/sibling 2>/dev/null || echo refused
        """;
    assertEquals("mnt:\nprivate\n\nmnt/private:\nteam\nrefused", shell(directory, script));

    for (String mask : List.of("022", "077")) {
      for (String file : List.of("shell", "cp", "cp-a/f", "tar/d/f", "mv/f")) {
        Contents.overwrite(files(), team + "/" + mask + "/" + file, new byte[1]);
        Contents.write(files(), team + "/" + mask + "/" + file + ".new", new byte[1]);
      }
    }
    for (String file : List.of("/copied", "/diary")) {
      assertThrows(SkerryException.class, () -> Contents.read(files(), team + file), file);
    }
  }
}
