package io.skerry.console.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.console.http.ApiException;
import io.skerry.proto.types.FileType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SortedListingTest {
  private static FileStatus entry(String name, FileType type, long size, long seconds) {
    Instant time = Instant.ofEpochSecond(seconds);
    return new FileStatus(
        "/n/" + name,
        name,
        type,
        0,
        "",
        "",
        0,
        0,
        size,
        1,
        time,
        time,
        time,
        1,
        Optional.empty(),
        1,
        0,
        false,
        false,
        0,
        0);
  }

  private static List<FileStatus> allPages(String sort, List<FileStatus> entries) {
    List<FileStatus> shuffled = new ArrayList<>(entries);
    Collections.shuffle(shuffled, new Random(1));
    List<FileStatus> found = new ArrayList<>();
    Optional<String> after = Optional.of("");
    while (after.isPresent()) {
      SortedListing.Result page =
          new SortedListing(sort).select(shuffled, after.get(), Long.MAX_VALUE).orElseThrow();
      assertTrue(page.entries().size() <= Page.SIZE);
      found.addAll(page.entries());
      after = page.next();
    }
    return found;
  }

  @Test
  void namesSortWithoutCaseAndByNumberAfterTheFolders() {
    List<FileStatus> expected =
        Stream.concat(
                Stream.of(entry("zoo", FileType.DIRECTORY, 0, 0)),
                Stream.of("$1", "0", "9", "10", "a", "B", "b", "page02", "page2", "page9", "Page10")
                    .map(it -> entry(it, FileType.REGULAR, 0, 0)))
            .toList();
    assertEquals(expected, allPages("name", expected));
  }

  @Test
  void pagesContinueThroughEqualKeys() {
    List<FileStatus> byName =
        IntStream.range(0, 450)
            .mapToObj(i -> entry("f" + i, FileType.REGULAR, i % 3, i * 7 % 5 - 2))
            .toList();
    List<FileStatus> bySize =
        byName.stream().sorted(Comparator.comparingLong(FileStatus::size)).toList();
    assertEquals(byName.reversed(), allPages("-name", byName));
    assertEquals(bySize.reversed(), allPages("-size", byName));
    assertEquals(
        byName.stream().sorted(Comparator.comparing(FileStatus::mtime)).toList(),
        allPages("time", byName));
    assertEquals(Optional.empty(), new SortedListing("name").select(byName, "", 449));
  }

  @Test
  void refusesUnknownOrdersAndCursors() {
    assertThrows(ApiException.class, () -> new SortedListing("owner"));
    assertThrows(ApiException.class, () -> new SortedListing("size").select(List.of(), "name", 1));
  }
}
