package io.skerry.testkit.support;

import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.spi.NamespaceSite;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Objects;

/// Wraps a client so that a test can count its calls of [FileSystem], or act just before one.
public final class ObservedClient {

  /// Runs on the calling thread.
  public interface Observer {
    void before(String method) throws IOException;
  }

  private ObservedClient() {}

  public static Skerry of(Skerry client, Observer observer) {
    return wrap(Skerry.class, client, observer);
  }

  private static <T> T wrap(Class<T> type, T target, Observer observer) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (type == FileSystem.class) {
            observer.before(method.getName());
          }
          try {
            return switch (method.invoke(target, arguments)) {
              case FileSystem files -> wrap(FileSystem.class, files, observer);
              case NamespaceSite.Source source ->
                  wrap(NamespaceSite.Source.class, source, observer);
              case NamespaceSite(var name, var handovers, FileSystem files, var current) ->
                  new NamespaceSite(
                      name, handovers, wrap(FileSystem.class, files, observer), current);
              case Object other -> other;
              case null -> true; // ignored for a void method
            };
          } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
