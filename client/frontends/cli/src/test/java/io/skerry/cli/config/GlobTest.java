package io.skerry.cli.config;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlobTest {
  @ParameterizedTest
  @CsvSource({
    "*, a, .a",
    ".*, .a, a",
    "a*b*c, abbc, acb",
    "?, \uD83D\uDE00, ab",
    "[a-c], b, -",
    "[!a-c], d, b",
    "[^a], b, a",
    "[]a], ], b",
    "[a-], -, b",
    "[\\]], ], \\",
    "[[:digit:]x], 7, d",
    "[[:upper:]], A, a",
    "a[, a[, a",
    "[], [], ]",
    "\\*, *, a",
    "a\\, a\\, a",
    "{a}, {a}, a"
  })
  void matchesAsTheShellDoes(String pattern, String matching, String other) {
    assertTrue(new Glob(pattern).matchesVisible(matching));
    assertFalse(new Glob(pattern).matchesVisible(other));
  }
}
