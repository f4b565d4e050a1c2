package io.skerry.client.internal.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.ShareStatus;
import io.skerry.client.TrashedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.CachedFiles;
import io.skerry.client.spi.InodePath;
import io.skerry.client.spi.PinnedPath;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CallScopeTest {
  @Test
  void namespaceIsFoundInEveryFormOfPath() throws SkerryException {
    String beneath = PinnedPath.beneath("/data", "/data", 1);
    for (String path : List.of("data", "/data", "//./data/x", InodePath.of("/data", 7), beneath)) {
      assertEquals("data", CallScope.ofPath(path), path);
    }
    assertEquals("", CallScope.ofPath("/"));
  }

  @Test
  void everyRequestOfTheFileApiBeginsWithItsNamespace() {
    List<Class<?>> parts = new ArrayList<>(List.of(FileSystem.class, CachedFiles.class));
    for (Method method : FileSystem.class.getMethods()) {
      if (method.getParameterCount() == 0) {
        parts.add(method.getReturnType());
      }
    }
    Set<Class<?>> known =
        Set.of(String.class, List.class, FileStatus.class, TrashedFile.class, ShareStatus.class);
    for (Class<?> part : parts) {
      for (Method method : part.getMethods()) {
        assertTrue(
            method.getExceptionTypes().length == 0
                || method.getName().equals("received") // spans all namespaces, like the path "/"
                || (method.getParameterCount() > 0
                    && known.contains(method.getParameterTypes()[0])),
            method::toString);
      }
    }
  }
}
