package io.skerry.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.client.AclEntry;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.admin.UserGroup;
import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.annotation.JsonFormat;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.transport.security.JoinToken;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class JsonTest {
  private record Sample(int b, List<Object> a, Map<FileType, Long> c, List<String> d) {}

  private record Times(Instant at, Duration lag, Optional<Duration> age) {}

  private record Entry(
      @JsonAs(JsonFormat.OCTAL) int mode, @JsonAs(JsonFormat.TEXT) long inode, long size) {}

  private static void assertJson(String expected, Object value) {
    assertEquals(expected.replace('\'', '"'), Json.text(value));
  }

  @Test
  void fieldsKeepTheirOrderAndEmptyIsNull() {
    assertJson(
        "{'b':1,'a':[true,null,null,2],'c':{'symbolic-link':3},'d':[]}",
        new Sample(
            1,
            List.of(true, Optional.empty(), OptionalInt.empty(), OptionalLong.of(2)),
            Map.of(FileType.SYMBOLIC_LINK, 3L),
            List.of()));
  }

  @Test
  void stringsAreEscaped() {
    assertEquals("\"a\\\"b\\\\c\\n\\u0001\u00e9\"", Json.text("a\"b\\c\n\u0001\u00e9"));
    assertJson("'\\u007F\\u009b\\u202e'", new String(new char[] {0x7F, 0x9B, 0x202E}));
  }

  @Test
  void nonFiniteNumbersAreNull() {
    assertJson("[1.5,null]", List.of(1.5, Double.NaN));
  }

  @Test
  void timesAreTextAndDurationsNameTheirUnit() {
    assertJson(
        "{'at':'1970-01-01T00:00:01.000000002Z','lagMillis':60000,'ageMillis':null}",
        new Times(Instant.ofEpochSecond(1, 2), Duration.ofMinutes(1), Optional.empty()));
  }

  @Test
  void numbersHaveThePosixNotation() {
    assertJson(
        "{'name':'g','gid':4294967294,'homeSite':'a'}", new UserGroup("g", -2, Optional.of("a")));
    assertJson(
        "{'mode':'044','inode':'9007199254740993','size':5}", new Entry(044, (1L << 53) + 1, 5));
    assertJson(
        "{'tag':'owning-group','name':'','permissions':'r-x'}",
        new AclEntry(AclEntry.Tag.OWNING_GROUP, "", 5));
  }

  @Test
  void refusesSecretsAndBinaryValuesAtAnyDepth() {
    CredentialStatus status =
        new CredentialStatus(
            CredentialKind.TOKEN,
            "id",
            "alice",
            Role.USER,
            "",
            Instant.EPOCH,
            Optional.empty(),
            Optional.of(Instant.EPOCH),
            TokenScope.FULL,
            "",
            false,
            Optional.empty(),
            Optional.empty());
    for (Object secret :
        List.of(
            new NewAccessToken("hunter2", status),
            new JoinToken("cluster", "fingerprint", List.of("host:1"), "hunter2"),
            new byte[] {1},
            ByteBuffer.allocate(1),
            new SecretKeySpec(new byte[16], "AES"))) {
      for (Object value : List.of(secret, List.of(Optional.of(secret)), Map.of(secret, 1))) {
        String message =
            assertThrows(IllegalStateException.class, () -> Json.text(value)).toString();
        assertFalse(message.contains("hunter2"), message);
      }
    }
  }
}
