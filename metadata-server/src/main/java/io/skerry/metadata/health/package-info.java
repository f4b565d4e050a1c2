/// Builds the report shown by `skerry health`. `HealthCheck` is the entry point; each other class
/// covers one area.
@NullMarked
package io.skerry.metadata.health;

import org.jspecify.annotations.NullMarked;
