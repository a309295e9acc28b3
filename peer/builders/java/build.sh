# build.sh SOURCE METADATA OUTPUT: builds Java chaincode with Gradle or Maven, or takes the JAR files in the package.
. "${0%/*}/../common.sh"
require java
output=$3
cd "$1/src"

if [ -f build.gradle ] || [ -f build.gradle.kts ]; then
  export GRADLE_USER_HOME="${GRADLE_USER_HOME:-$HOME/.gradle}"
  if [ -f gradlew ]; then
    sh gradlew --no-daemon shadowJar
  else
    require gradle
    gradle --no-daemon shadowJar
  fi
  cd build/libs
elif [ -f pom.xml ]; then
  require mvn
  MAVEN_OPTS="-Duser.home=$HOME ${MAVEN_OPTS:-}" mvn --batch-mode -Dmaven.test.skip=true package
  cd target
fi

if [ ! -f chaincode.jar ]; then
  set -- ./*.jar
  [ -f "$1" ] || fail "found no JAR file. The package needs one, or a build.gradle or pom.xml that builds one"
  [ $# -eq 1 ] || fail "found several JAR files ($*). Name the one to run chaincode.jar"
  mv "$1" chaincode.jar
fi
# The manifest's Class-Path can refer to files beside the JAR.
cp -R . "$output"
