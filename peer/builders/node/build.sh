# build.sh SOURCE METADATA OUTPUT: installs the dependencies of Node.js chaincode, and compiles TypeScript.
here=${0%/*}
. "$here/../common.sh"
require node
require npm
[ -f "$1/src/package.json" ] || fail "the package has no src/package.json"
cp -R "$1/src/." "$3"
cd "$3"

export npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false
# Native modules compile against the installed headers, so node-gyp downloads none.
prefix=$(node -p 'path.resolve(process.execPath, "../..")')
[ ! -f "$prefix/include/node/node.h" ] || export npm_config_nodedir="${npm_config_nodedir:-$prefix}"

shim=$(node -p 'const all = require("./package.json").dependencies || {}; all["fabric-shim"] || all["fabric-contract-api"] || ""')
install=install
if [ -f package-lock.json ] || [ -f npm-shrinkwrap.json ]; then install=ci; fi
# Carecord's packages say whether they are TypeScript. Those of Fabric's tool run as they are, unless "main" is missing.
dependencies=--omit=dev
if grep -q '"typescript":true' "$2/metadata.json"; then dependencies=--include=dev; fi
if [ -f tsconfig.json ] && ! node -e 'require.resolve("./")' 2>/dev/null; then dependencies=--include=dev; fi

# replace DIRECTORY: puts the adapter of the same name in the place of an installed module.
replace() {
  [ -d "$1" ] || return 0
  echo "replacing $1 with an adapter"
  rm -rf "$1" node_modules/.package-lock.json
  cp -R "$here/${1##*/}" "$1"
  # The project's own settings, such as an offline cache, apply to the adapter's dependencies too.
  npm install --prefix "$1" --ignore-scripts --cache "$(npm config get cache)" --offline="$(npm config get offline)" ||
    fail "fabric-shim 1.x needs other packages in the place of its native modules. Without a registry, add to the project's npm cache: $(node -p 'Object.entries(require(process.argv[1]).dependencies).map((pair) => pair.join("@")).join(" ")' "$here/${1##*/}/package.json")"
}

case ${shim#[~^=]} in
  1.*)
    # The native modules of these shims do not support current Node.js releases.
    npm "$install" "$dependencies" --ignore-scripts
    for module in grpc x509 @ampretia/x509; do
      replace "node_modules/$module"
      replace "node_modules/fabric-shim/node_modules/$module"
    done
    npm rebuild || fail "native modules did not compile. They need python3, make and a C++ compiler"
    ;;
  *) npm "$install" "$dependencies" ;;
esac

# fabric-contract-api 2.x allows this release, but calls two functions by names that it lacks. A contract could then return no object.
transformer=node_modules/fabric-contract-api/node_modules/class-transformer
[ -d $transformer ] || transformer=node_modules/class-transformer
if [ -d node_modules/fabric-contract-api ] && grep -qs '"version": *"0.4.1"' $transformer/package.json; then
  echo "adding the earlier names of two functions to class-transformer 0.4.1"
  printf '\nexports.classToPlain = instanceToPlain;\nexports.plainToClass = plainToInstance;\n' >>$transformer/cjs/index.js
fi

# own_files TEST...: runs find on the project without its dependencies.
own_files() { find . -name node_modules -prune -o -type f "$@"; }

if [ "$dependencies" = --include=dev ]; then
  # No packaged output may look up to date to the compiler.
  own_files -name '*js' -exec touch -t 200001010000 {} +
  npm run build --if-present
  # A "build" script can be missing, or do something other than compile.
  if [ -z "$(own_files -name '*js' -newer "$2/metadata.json" -print)" ]; then
    PATH=$PWD/node_modules/.bin:$PATH
    command -v tsc >/dev/null || fail 'cannot compile TypeScript. Add "typescript" to "devDependencies" in package.json'
    tsc
  fi
fi
