package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.at;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.path.Precondition;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that preconditions do not depend on the clock.
class PreconditionTest {
  private final MetadataFixture fixture = new MetadataFixture();

  @ParameterizedTest
  @ValueSource(longs = {0, -1})
  void attributeChangesAreDetectedWhenTheClockDoesNotAdvance(long step) {
    long now = fixture.createFile(ALICE, "f", 0644).times().ctimeNanos();
    List<Inode> seen = new ArrayList<>();
    for (ExactAttributes change :
        List.of(ExactAttributes.ofMode(0600), ExactAttributes.ofMode(0644), xattr(1), xattr(2))) {
      seen.add(fixture.stat("f"));
      fixture.runOk(new SetExactAttributes(now + step * (seen.size() % 2), ALICE, at("f"), change));
      seen.forEach(old -> fixture.assertRejected(ErrorCode.VERSION_CONFLICT, deleteIf(old)));
    }
    fixture.runOk(deleteIf(fixture.stat("f")));
  }

  private static ExactAttributes xattr(int value) {
    return new ExactAttributes(
        0644,
        OptionalLong.empty(),
        OptionalLong.empty(),
        OptionalInt.empty(),
        OptionalInt.empty(),
        Map.of("user.a", new byte[] {(byte) value}),
        List.of(),
        List.of(),
        /* inherit= */ false,
        /* replaceXattrs= */ false,
        /* fromUmask= */ false,
        Optional.empty(),
        OptionalInt.empty());
  }

  private Unlink deleteIf(Inode seen) {
    var condition =
        new Precondition(seen.id(), seen.version(), OptionalLong.of(seen.times().ctimeNanos()));
    return new Unlink(fixture.tick(), ALICE, at("f").onlyIf(condition));
  }
}
