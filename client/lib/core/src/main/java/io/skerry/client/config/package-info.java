/// Client settings ([ClientConfig]) and the configuration files from which all front ends select a
/// cluster and an identity ([Profiles]).
@NullMarked
package io.skerry.client.config;

import org.jspecify.annotations.NullMarked;
