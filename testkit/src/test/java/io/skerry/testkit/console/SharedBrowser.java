package io.skerry.testkit.console;

import java.io.IOException;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/// Injects the one [Browser] of this JVM. After each test, it fails on JavaScript errors and CSP
/// violations, and saves a screenshot if the test has failed.
final class SharedBrowser implements ParameterResolver, AfterTestExecutionCallback {
  /// Test classes run concurrently, so each must declare this `@ResourceLock`.
  static final String LOCK = "browser";

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Browser.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return browser(context);
  }

  @Override
  public void afterTestExecution(ExtensionContext context) throws IOException {
    Browser browser = browser(context);
    if (context.getExecutionException().isPresent()) {
      browser.screenshot("failed-" + context.getRequiredTestMethod().getName());
    }
    browser.driver().get("about:blank");
    browser.assertNoErrors();
  }

  private static Browser browser(ExtensionContext context) {
    return context
        .getRoot()
        .getStore(ExtensionContext.Namespace.create(SharedBrowser.class))
        .computeIfAbsent(Browser.class, _ -> new Browser(), Browser.class);
  }
}
