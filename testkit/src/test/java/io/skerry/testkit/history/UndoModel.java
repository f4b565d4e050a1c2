package io.skerry.testkit.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A tree of files, the operations that users have applied to it, and the result of undoing one
/// user's.
final class UndoModel {
  final Node root = new Node(true);
  private final List<Operation> log = new ArrayList<>();

  /// A file or directory, which has no place while it is deleted.
  static final class Node {
    final boolean directory;
    final Map<String, Node> entries = new TreeMap<>();
    Optional<Place> place = Optional.empty();
    String content = "";

    Node(boolean directory) {
      this.directory = directory;
    }

    String path() {
      return place.map(Place::path).orElse("");
    }
  }

  record Place(Node directory, String name) {
    String path() {
      return directory.place.isEmpty() ? name : directory.path() + "/" + name;
    }
  }

  /// An edit if `content` is present, and otherwise a creation, move or deletion.
  private record Operation(
      String user, Node node, Optional<Place> from, Optional<Place> to, Optional<String> content) {}

  /// Creates, moves or deletes a node.
  void place(String user, Node node, Optional<Place> to) {
    log.add(new Operation(user, node, node.place, to, Optional.empty()));
    put(node, to);
  }

  void edit(String user, Node file, String content) {
    log.add(new Operation(user, file, file.place, file.place, Optional.of(file.content)));
    file.content = content;
  }

  private static void put(Node node, Optional<Place> to) {
    node.place.ifPresent(it -> it.directory().entries.remove(it.name()));
    to.ifPresent(it -> it.directory().entries.put(it.name(), node));
    node.place = to;
  }

  void forgetOperations() {
    log.clear();
  }

  /// Returns the nodes below the root.
  List<Node> nodes() {
    List<Node> all = new ArrayList<>(root.entries.values());
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).entries.values());
    }
    return all;
  }

  static boolean isWithin(Node node, Node ancestor) {
    return node.equals(ancestor)
        || node.place.filter(it -> isWithin(it.directory(), ancestor)).isPresent();
  }

  Map<String, String> tree() {
    return nodes().stream()
        .collect(
            Collectors.toMap(
                Node::path, it -> it.directory ? "/" : it.content, (a, _) -> a, TreeMap::new));
  }

  /// Reverses the user's operations, newest first, except those that another user's follows on the
  /// same node, and those that the tree no longer permits.
  void undo(String user) {
    Set<Node> touched = new HashSet<>();
    List<Operation> own = new ArrayList<>();
    for (Operation operation : log.reversed()) {
      if (!operation.user().equals(user)) {
        touched.add(operation.node());
      } else if (!touched.contains(operation.node())) {
        own.add(operation);
      }
    }
    Set<Node> newFiles =
        own.stream()
            .filter(it -> it.from().isEmpty() && !it.node().directory)
            .map(Operation::node)
            .collect(Collectors.toSet());
    for (Operation operation : own) {
      Node node = operation.node();
      Optional<Place> back = newFiles.contains(node) ? Optional.empty() : operation.from();
      if (operation.content().isEmpty()
          && node.place.equals(operation.to())
          && permits(node, back)) {
        put(node, back);
      }
    }
    for (Operation operation : own) {
      operation
          .content()
          .filter(_ -> isWithin(operation.node(), root) && !newFiles.contains(operation.node()))
          .ifPresent(it -> operation.node().content = it);
    }
  }

  private boolean permits(Node node, Optional<Place> to) {
    return (node.place.isEmpty() || isWithin(node, root))
        && to.map(it ->
                isWithin(it.directory(), root)
                    && !isWithin(it.directory(), node)
                    && !it.directory().entries.containsKey(it.name()))
            .orElse(node.entries.isEmpty());
  }
}
