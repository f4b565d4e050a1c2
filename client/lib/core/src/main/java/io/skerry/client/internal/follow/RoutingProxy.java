package io.skerry.client.internal.follow;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.OpenOutcome;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.follow.SiteTracker.Target;
import io.skerry.client.internal.location.KnownLocations;
import io.skerry.client.internal.location.KnownLocations.Tenure;
import io.skerry.client.spi.NamespaceSite;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.ErrorCode;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Implements an interface of the API by calling the same method at the cluster that serves the
/// call's namespace. A call that a former primary has refused is repeated at the new one. Readers,
/// writers, listings and feeds stay with the cluster that opened them. Thread-safe.
///
/// It is a dynamic proxy because a few rules cover some three hundred methods, each of which
/// declares its rule with [Routed].
final class RoutingProxy implements InvocationHandler {
  private final SiteTracker tracker;
  private final Function<SiteConnection, ?> select;

  /// For a [NamespaceSite], the only cluster to use.
  private final Optional<Pin> pin;

  private final Map<SiteConnection, Object> delegates = new ConcurrentHashMap<>();
  private final Map<Class<?>, Object> children = new ConcurrentHashMap<>();

  private record Pin(String namespace, Target target) {}

  private RoutingProxy(SiteTracker tracker, Function<SiteConnection, ?> select, Optional<Pin> pin) {
    this.tracker = tracker;
    this.select = select;
    this.pin = pin;
  }

  static <T> T of(Class<T> type, SiteTracker tracker, Function<SiteConnection, T> select) {
    return new RoutingProxy(tracker, select, Optional.empty()).as(type);
  }

  private <T> T as(Class<T> type) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this));
  }

  private Object delegate(SiteConnection connection) {
    return delegates.computeIfAbsent(connection, select);
  }

  @Override
  // The method determines the type of the list, and a proxy equals only itself.
  @SuppressWarnings({"unchecked", "ReferenceEquality"})
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] given)
      throws Throwable {
    Object[] arguments = given == null ? new Object[0] : given;
    if (method.getDeclaringClass() == Object.class) {
      return method.getName().equals("equals") ? proxy == arguments[0] : method.invoke(this);
    } else if (method.isDefault()) {
      return InvocationHandler.invokeDefault(proxy, method, arguments);
    }
    return switch (method.getAnnotation(Routed.class).value()) {
      case NAMESPACE -> route(CallScope.of(arguments[0]), method, arguments);
      case CLUSTER -> route("", method, arguments);
      case HOME -> call(tracker.home(), method, arguments);
      case LOCAL -> call(defaultConnection(), method, arguments);
      case PART -> part(method, arguments);
      case EXTENSION -> extension((Class<?>) arguments[0], method);
      case EACH_ENTRY -> createAll((List<NewEntry>) arguments[0]);
      case EACH_PATH -> openAll((List<String>) arguments[0]);
      case EACH_CHANGE -> setAll((List<Map.Entry<String, EntryAttributes>>) arguments[0]);
    };
  }

  private @Nullable Object call(SiteConnection connection, Method method, Object... arguments)
      throws Throwable {
    try {
      return method.invoke(delegate(connection), arguments);
    } catch (InvocationTargetException e) {
      throw Optional.ofNullable(e.getCause()).orElse(e);
    }
  }

  private SiteConnection defaultConnection() {
    return pin.map(it -> it.target().connection()).orElseGet(tracker::home);
  }

  private Object part(Method method, Object[] arguments) {
    Class<?> type = method.getReturnType();
    return arguments.length == 0
        ? children.computeIfAbsent(type, any -> child(type, method))
        : child(type, method, arguments);
  }

  private Object child(Class<?> type, Method method, Object... arguments) {
    Function<SiteConnection, Object> derived =
        connection -> {
          try {
            return method.invoke(delegate(connection), arguments);
          } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException cause
                ? cause
                : new IllegalStateException(e);
          }
        };
    RoutingProxy child = new RoutingProxy(tracker, derived, pin);
    Object unused = child.delegate(defaultConnection()); // rejects invalid arguments now
    return child.as(type);
  }

  private Object extension(Class<?> type, Method method) {
    return type == NamespaceSite.Source.class
        ? (NamespaceSite.Source) this::site
        : children.computeIfAbsent(type, any -> child(type, method, type));
  }

  private NamespaceSite site(String path) throws SkerryException {
    String namespace = CallScope.ofPath(path);
    Target target = tracker.resolve(namespace);
    Tenure tenure = target.tenure();
    KnownLocations known = tracker.known();
    return new NamespaceSite(
        known.name(tenure.cluster()),
        Optional.ofNullable(known.routes().get(namespace)).stream()
            .flatMap(route -> route.handovers().stream())
            .filter(it -> it.atMillis() <= tenure.sinceMillis())
            .toList(),
        new RoutingProxy(tracker, select, Optional.of(new Pin(namespace, target)))
            .as(FileSystem.class),
        () -> tracker.known().tenure(namespace).equals(tenure));
  }

  private Target target(String scope) throws SkerryException {
    if (pin.isEmpty() || !pin.get().namespace().equals(scope)) {
      return tracker.resolve(scope);
    }
    if (!tracker.known().tenure(scope).equals(pin.get().target().tenure())) {
      throw moved(scope);
    }
    return pin.get().target();
  }

  private SkerryException moved(String scope) {
    return SkerryException.of(
        ErrorCode.MOVED, "/" + scope, SiteTracker.movedText(tracker.known(), scope));
  }

  private @Nullable Object route(String scope, Method method, Object[] arguments) throws Throwable {
    while (true) {
      Target target = target(scope);
      try {
        return call(target.connection(), method, arguments);
      } catch (SkerryException e) {
        if (!shouldRepeat(scope, target, e)) {
          throw explain(scope, e);
        }
        if (CallScope.isBoundToCluster(Arrays.asList(arguments)) && hasMoved(scope, target)) {
          throw moved(scope);
        }
      }
    }
  }

  /// A replica tells the caller to write to a primary that may not accept this client.
  private SkerryException explain(String scope, SkerryException failure) {
    return tracker
        .refusal(scope)
        .filter(it -> failure.errorCode() == ErrorCode.READ_ONLY && it.isFinal())
        .map(it -> failure.withSuffix("; " + it.message()))
        .orElse(failure);
  }

  private boolean hasMoved(String scope, Target target) {
    return !tracker.known().tenure(scope).equals(target.tenure());
  }

  /// Neither error leaves a change in doubt; the library reports that as OUTCOME_UNKNOWN.
  private boolean shouldRepeat(String scope, Target target, SkerryException failure) {
    return failure.errorCode() == ErrorCode.MOVED
        ? hasMoved(scope, target)
        : failure.errorCode() == ErrorCode.READ_ONLY
            && tracker.awaitWritable(scope, target.tenure());
  }

  private List<CreateOutcome> createAll(List<NewEntry> entries) {
    return send(
        entries,
        new Batch<>(
            NewEntry::path,
            (api, part) -> ((FileSystem) api).createAll(part),
            it ->
                it instanceof CreateOutcome.Failed failed
                    ? Optional.of(failed.failure())
                    : Optional.empty(),
            CreateOutcome.Failed::new));
  }

  private List<OpenOutcome> openAll(List<String> paths) {
    return send(
        paths,
        new Batch<>(
            Function.identity(),
            (api, part) -> ((FileSystem) api).openAll(part),
            it ->
                it instanceof OpenOutcome.Failed failed
                    ? Optional.of(failed.failure())
                    : Optional.empty(),
            OpenOutcome.Failed::new));
  }

  private List<Optional<SkerryException>> setAll(List<Map.Entry<String, EntryAttributes>> changes) {
    return send(
        changes,
        new Batch<>(
            Map.Entry::getKey,
            (api, part) -> ((FileAttributes) api).setAll(part),
            Function.identity(),
            Optional::of));
  }

  /// A method that has one result for each entry.
  private record Batch<E, R>(
      Function<E, String> path,
      BiFunction<Object, List<E>, List<R>> call,
      Function<R, Optional<SkerryException>> failure,
      Function<SkerryException, R> failed) {}

  private <E, R> List<R> send(List<E> entries, Batch<E, R> batch) {
    Map<String, List<Integer>> byNamespace = new LinkedHashMap<>();
    for (int i = 0; i < entries.size(); i++) {
      String scope = CallScope.ofPath(batch.path().apply(entries.get(i)));
      byNamespace.computeIfAbsent(scope, any -> new ArrayList<>()).add(i);
    }
    Map<Integer, R> results = new TreeMap<>();
    byNamespace.forEach((scope, indexes) -> send(scope, entries, indexes, batch, results));
    return List.copyOf(results.values());
  }

  private <E, R> void send(
      String scope,
      List<E> entries,
      List<Integer> indexes,
      Batch<E, R> batch,
      Map<Integer, R> out) {
    List<Integer> remaining = indexes;
    try {
      while (!remaining.isEmpty()) {
        Target target = target(scope);
        List<E> part = remaining.stream().map(entries::get).toList();
        List<R> results = batch.call().apply(delegate(target.connection()), part);
        Map<ErrorCode, Boolean> repeatable = new EnumMap<>(ErrorCode.class);
        Predicate<SkerryException> repeat =
            e -> repeatable.computeIfAbsent(e.errorCode(), any -> shouldRepeat(scope, target, e));
        List<Integer> refused = new ArrayList<>();
        for (int i = 0; i < part.size(); i++) {
          out.put(remaining.get(i), results.get(i));
          if (batch.failure().apply(results.get(i)).filter(repeat).isPresent()
              && !(hasMoved(scope, target)
                  && CallScope.isBoundToCluster(batch.path().apply(part.get(i))))) {
            refused.add(remaining.get(i));
          }
        }
        remaining = refused;
      }
    } catch (SkerryException e) {
      remaining.forEach(index -> out.put(index, batch.failed().apply(e)));
    }
  }
}
