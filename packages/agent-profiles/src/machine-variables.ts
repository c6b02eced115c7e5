/** The variables of the operator's shell that make its programs work. Any other variable may be a secret. */
const NAMES = new Set(
  [
    'PATH HOME USER LOGNAME LANG LANGUAGE TZ LD_LIBRARY_PATH PKG_CONFIG_PATH CC CXX SDKROOT DEVELOPER_DIR',
    // Certificates and proxies
    'SSL_CERT_FILE SSL_CERT_DIR NIX_SSL_CERT_FILE NODE_EXTRA_CA_CERTS REQUESTS_CA_BUNDLE CURL_CA_BUNDLE GIT_SSL_CAINFO',
    'HTTP_PROXY HTTPS_PROXY NO_PROXY',
    // Version managers and toolchains
    'RUSTUP_HOME RUSTUP_TOOLCHAIN RUSTUP_AUTO_INSTALL PYENV_ROOT PYENV_VERSION RBENV_ROOT RBENV_VERSION NODENV_ROOT GOENV_ROOT',
    'NVM_DIR VOLTA_HOME ASDF_DIR ASDF_DATA_DIR MISE_DATA_DIR MISE_CONFIG_DIR SDKMAN_DIR',
    'JAVA_HOME MAVEN_HOME M2_HOME GRADLE_HOME ANDROID_HOME ANDROID_SDK_ROOT DOTNET_ROOT GOROOT GOTOOLCHAIN',
    // Mirrors of registries
    'GOPROXY GOSUMDB GONOSUMDB GONOPROXY GOPRIVATE RUSTUP_DIST_SERVER CARGO_HTTP_CAINFO CONDA_CHANNEL_ALIAS',
    'PIP_CERT PIP_INDEX_URL PIP_EXTRA_INDEX_URL PIP_TRUSTED_HOST PIP_FIND_LINKS PIP_DEFAULT_TIMEOUT',
    'UV_DEFAULT_INDEX UV_INDEX UV_INDEX_URL UV_EXTRA_INDEX_URL UV_NATIVE_TLS UV_PYTHON_INSTALL_MIRROR',
    'NPM_CONFIG_REGISTRY NPM_CONFIG_CAFILE YARN_REGISTRY YARN_NPM_REGISTRY_SERVER COREPACK_NPM_REGISTRY COREPACK_INTEGRITY_KEYS',
    'MVNW_REPOURL',
  ].flatMap((line) => line.split(' ')),
);

/** The variables that agents and the commands of a repository get from the machine. Addresses lose their user and password. */
export function machineVariables(env: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) =>
      value && (NAMES.has(name.toUpperCase()) || /^LC_[A-Z]+$/.test(name))
        ? [[name, withoutLogins(value)]]
        : [],
    ),
  );
}

/** Removes the user and the password from each URL in a text. */
export function withoutLogins(text: string): string {
  return text.replaceAll(/:\/\/[^\s/]*@/g, '://').replace(/^[^\s/@:]+:[^\s/]*@/, '');
}
