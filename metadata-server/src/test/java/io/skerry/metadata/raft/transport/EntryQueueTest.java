package io.skerry.metadata.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import io.skerry.metadata.raft.transport.EntryQueue.Append;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EntryQueueTest {
  private static final long TERM = 3;

  private final List<Append> sent = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private long now;
  private long committed;
  private boolean linkDown;
  private final EntryQueue queue =
      new EntryQueue(this::send, (_, task) -> timers.add(task), () -> now, _ -> committed);

  @BeforeEach
  void sendFirstEntry() {
    queue.add(append(TERM, 1, "a"), true);
    assertEquals(List.of("a"), sentPayloads());
    sent.clear();
  }

  @Test
  void entriesWithinOneIntervalAreCoalesced() {
    Append second = append(TERM, 2, "b");
    Append third = append(TERM, 3, "cd");
    queue.add(second, true);
    queue.add(third, true);
    assertEquals(List.of(), sentPayloads());

    timers.forEach(Runnable::run);

    AppendEntriesRequest merged =
        append(TERM, 2, "b", "cd").request().toBuilder().setCommittedIndex(2).build();
    assertEquals(List.of(merged), sent.stream().map(Append::request).toList());
    assertEquals(
        List.of(second.callbacks().getFirst(), third.callbacks().getFirst()),
        sent.getFirst().callbacks());
  }

  @Test
  void delayedRequestCarriesLatestCommitIndex() {
    queue.add(append(TERM, 2, "b"), true);
    committed = 2;
    timers.forEach(Runnable::run);

    assertEquals(2, sent.getFirst().request().getCommittedIndex());
  }

  @Test
  void urgentEntryFlushesQueue() {
    queue.add(append(TERM, 2, "b"), true);
    queue.add(append(TERM, 3, "c"), false);
    queue.add(append(TERM, 4, "d"), false);
    queue.add(append(TERM, 5, "e"), true);
    timers.getFirst().run();

    assertEquals(List.of("bc", "d"), sentPayloads());
  }

  @Test
  void entryIsSentImmediatelyAfterIdleInterval() {
    now += EntryQueue.INTERVAL.toNanos();
    queue.add(append(TERM, 2, "b"), true);

    assertEquals(List.of("b"), sentPayloads());
  }

  @Test
  void nonContiguousRequestsAreSentSeparatelyInOrder() {
    queue.add(append(TERM, 2, "b"), true);
    queue.add(append(TERM, 2, "again"), true);
    queue.add(append(TERM + 1, 3, "later"), true);
    queue.add(append(TERM + 1, 4), true);

    assertEquals(List.of("b", "again", "later", ""), sentPayloads());
  }

  @Test
  void largeRequestIsNotDelayed() {
    queue.add(append(TERM, 2, "x".repeat(EntryQueue.MAX_BYTES)), true);

    assertEquals(1, sent.size());
  }

  @Test
  void sendFailureCompletesAllQueuedCallbacks() {
    List<Append> appends = List.of(append(TERM, 2, "b"), append(TERM, 3, "c"));
    appends.forEach(append -> queue.add(append, true));
    appends.forEach(append -> assertTrue(append.callbacks().getFirst().isPending()));

    linkDown = true;
    timers.forEach(Runnable::run);

    appends.forEach(append -> assertFalse(append.callbacks().getFirst().isPending()));
  }

  private void send(Append append) throws RemotingException {
    if (linkDown) {
      throw new RemotingException("link down");
    }
    sent.add(append);
  }

  private List<String> sentPayloads() {
    return sent.stream().map(append -> append.request().getData().toStringUtf8()).toList();
  }

  private static Append append(long term, long index, String... entries) {
    AppendEntriesRequest.Builder request =
        AppendEntriesRequest.newBuilder()
            .setGroupId("group")
            .setServerId("leader:1")
            .setPeerId("follower:1")
            .setTerm(term)
            .setPrevLogTerm(TERM)
            .setPrevLogIndex(index - 1)
            .setCommittedIndex(index - 1)
            .setData(ByteString.copyFromUtf8(String.join("", entries)));
    for (String entry : entries) {
      request.addEntries(
          EntryMeta.newBuilder()
              .setTerm(term)
              .setType(EntryType.ENTRY_TYPE_DATA)
              .setDataLen(entry.length()));
    }
    return new Append(request.build(), List.of(new OnceCallback((_, _) -> {})), 1_000);
  }
}
