package io.skerry.transfer.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowSpoolTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1_000, 30_000, RowSpool.DEFAULT_MEMORY_BYTES})
  void orderIsStableAndIndependentOfMemory(int memoryBytes) {
    List<List<String>> rows =
        IntStream.range(0, 300).mapToObj(i -> List.of("k" + i * 7 % 31, "", "é\0\n" + i)).toList();
    Comparator<List<String>> order = Comparator.comparing(row -> row.get(0));
    assertEquals(rows, through(new RowSpool(memoryBytes), rows));
    assertEquals(
        rows.stream().sorted(order).toList(), through(new RowSpool(memoryBytes, order), rows));
  }

  private static List<List<String>> through(RowSpool spool, List<List<String>> rows) {
    try (spool) {
      rows.forEach(spool::add);
      List<List<String>> result = new ArrayList<>();
      spool.read().forEachRemaining(result::add);
      return result;
    }
  }
}
