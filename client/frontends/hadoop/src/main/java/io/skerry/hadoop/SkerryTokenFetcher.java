package io.skerry.hadoop;

import java.io.IOException;
import java.net.URI;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.security.Credentials;
import org.apache.hadoop.security.token.DtFetcher;
import org.apache.hadoop.security.token.Token;

/// Fetches delegation tokens for `hadoop dtutil get skerry://CLUSTER`.
public final class SkerryTokenFetcher implements DtFetcher {
  private static final String PREFIX = Settings.SCHEME + "://";

  @Override
  public Text getServiceName() {
    return new Text(Settings.SCHEME);
  }

  @Override
  public boolean isTokenRequired() {
    return true;
  }

  @Override
  public Token<?> addDelegationTokens(
      Configuration configuration, Credentials credentials, String renewer, String url)
      throws IOException {
    URI uri = URI.create(url.startsWith(PREFIX) ? url : PREFIX + url);
    Token<?> token = FileSystem.get(uri, configuration).getDelegationToken(renewer);
    if (token == null) {
      throw new IOException(uri + ": a workload has no delegation token; its tasks use their own");
    }
    credentials.addToken(token.getService(), token);
    return token;
  }
}
