package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.SetExtendedAttribute.Precondition;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.query.ReadExtendedAttributes;
import io.skerry.metadata.rules.inode.ExtendedAttributes;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExtendedAttributeTest {
  private final MetadataFixture fixture = new MetadataFixture();

  @BeforeEach
  void setUp() {
    fixture.createFile(ALICE, "f", 0644);
  }

  private SetExtendedAttribute set(
      Caller caller, String path, String name, int bytes, Precondition precondition) {
    return new SetExtendedAttribute(
        fixture.tick(), caller, at(path), name, new byte[bytes], precondition);
  }

  private List<ExtendedAttribute> read(Caller caller, Optional<String> name)
      throws RejectedException {
    return new ReadExtendedAttributes(caller, at("f"), name).execute(fixture.store());
  }

  @Test
  void valuesAreSetReplacedListedAndRemoved() throws RejectedException {
    fixture.runOk(set(ALICE, "f", "user.b", 3, Precondition.ALWAYS));
    fixture.runOk(set(ALICE, "f", "user.a", 0, Precondition.ABSENT));
    fixture.assertRejected(
        ErrorCode.ALREADY_EXISTS, set(ALICE, "f", "user.a", 1, Precondition.ABSENT));
    fixture.assertRejected(ErrorCode.NO_DATA, set(ALICE, "f", "user.c", 1, Precondition.PRESENT));
    fixture.runOk(set(ALICE, "f", "user.b", 5, Precondition.PRESENT));

    assertEquals(
        List.of("user.a", "user.b"),
        read(BOB, Optional.empty()).stream().map(ExtendedAttribute::name).toList());
    assertArrayEquals(new byte[5], read(BOB, Optional.of("user.b")).getFirst().value());
    fixture.runOk(new RemoveExtendedAttribute(fixture.tick(), ALICE, at("f"), "user.a"));
    fixture.assertRejected(
        ErrorCode.NO_DATA, new RemoveExtendedAttribute(fixture.tick(), ALICE, at("f"), "user.a"));
    assertEquals(64 + 6 + 5, fixture.stat("f").extras().attributeBytes());
  }

  @Test
  void limitsAreEnforced() {
    String longest = "user." + "n".repeat(250);
    int largest = ExtendedAttributes.MAX_VALUE_BYTES;
    fixture.runOk(set(ALICE, "f", longest, largest, Precondition.ALWAYS));
    fixture.assertRejected(
        ErrorCode.OUT_OF_RANGE, set(ALICE, "f", longest + "n", 1, Precondition.ALWAYS));
    fixture.assertRejected(
        ErrorCode.TOO_BIG, set(ALICE, "f", "user.a", largest + 1, Precondition.ALWAYS));
    fixture.assertRejected(
        ErrorCode.NO_SPACE, set(ALICE, "f", "user.a", largest, Precondition.ALWAYS));
    fixture.assertRejected(
        ErrorCode.NOT_SUPPORTED, set(ALICE, "f", "security.a", 1, Precondition.ALWAYS));
    fixture.assertRejected(
        ErrorCode.INVALID_ARGUMENT, set(ALICE, "f", "user.", 1, Precondition.ALWAYS));
  }

  @Test
  void attributesAreDeletedWithInode() {
    for (int i = 0; i < 100; i++) {
      fixture.runOk(set(ALICE, "f", "user." + i, 10, Precondition.ALWAYS));
    }
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f")));

    assertEquals(List.of(), fixture.store().all(ExtendedAttribute.class));
  }

  @Test
  void p5AccessFollowsFilePermissions() {
    fixture.mkdir(ALICE, "sticky", 01777);
    fixture.runOk(new MakeSymbolicLink(fixture.tick(), ALICE, at("l"), "f"));
    fixture.createFile(ALICE, "closed", 0600);

    fixture.assertRejected(
        ErrorCode.PERMISSION_DENIED, set(BOB, "f", "user.a", 1, Precondition.ALWAYS));
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, set(BOB, "sticky", "user.a", 1, Precondition.ALWAYS));
    fixture.assertRejected(
        ErrorCode.NOT_PERMITTED, set(ALICE, "l", "user.a", 1, Precondition.ALWAYS));
    fixture.runOk(set(ALICE, "closed", "user.a", 1, Precondition.ALWAYS));
    RejectedException error =
        assertThrows(
            RejectedException.class,
            () ->
                new ReadExtendedAttributes(BOB, at("closed"), Optional.of("user.a"))
                    .execute(fixture.store()));
    assertEquals(ErrorCode.PERMISSION_DENIED, error.code());
  }
}
