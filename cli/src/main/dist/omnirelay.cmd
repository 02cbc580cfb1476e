@echo off
rem Runs the omnirelay command on Windows, from a distribution (bin\ beside lib\).
rem
rem   OMNIRELAY_JAVA_HOME  JDK to use; otherwise JAVA_HOME, the java on PATH, then the first in the usual places
rem   OMNIRELAY_JAVA_OPTS  extra JVM flags
rem
rem Exit code: the command's own; 11 if no JDK was found or Java cannot start.

rem With delayed expansion, cmd.exe would remove exclamation marks from arguments and paths.
setlocal EnableExtensions DisableDelayedExpansion
set "java_min=25"
set "jdk="
for %%d in ("%~dp0..") do set "dist=%%~fd"
if not exist "%dist%\lib\" goto no_distribution

if not defined OMNIRELAY_JAVA_HOME goto search
rem People often put quotes into these variables.
call :try_java "%OMNIRELAY_JAVA_HOME:"=%"
if defined jdk goto run
>&2 echo omnirelay: OMNIRELAY_JAVA_HOME is not a JDK %java_min% or newer.
exit /b 11

:search
if not defined JAVA_HOME goto search_path
call :try_java "%JAVA_HOME:"=%"

:search_path
for %%j in (java.exe) do if not "%%~$PATH:j"=="" for %%p in ("%%~$PATH:j") do call :try_java "%%~dpp.."
for %%v in ("Eclipse Adoptium" Java Microsoft "Amazon Corretto" Zulu BellSoft) do call :try_each "%ProgramFiles%\%%~v"
call :try_each "%USERPROFILE%\.jdks"
if defined jdk goto run
>&2 echo omnirelay: needs Java %java_min% or newer, and found none.
>&2 echo   Looked at: OMNIRELAY_JAVA_HOME, JAVA_HOME, java on PATH, Program Files, and .jdks in your user folder
>&2 echo   Install it, for example: winget install EclipseAdoptium.Temurin.25.JDK
>&2 echo   or set OMNIRELAY_JAVA_HOME to its folder.
exit /b 11

:run
rem The flags are those of Installation.COMMAND_LINE_FLAGS that matter without Linux and without an AOT cache.
set "flags=--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
set "flags=%flags% -XX:-UseBASE64Intrinsics -XX:CompileThresholdScaling=3 -Dio.netty.jfr.enabled=false -Djdk.reflect.useNativeAccessorOnly=true"
"%jdk%\bin\java.exe" %flags% "-Domnirelay.home=%dist%" %OMNIRELAY_JAVA_OPTS% -cp "%dist%\lib\*" io.omnirelay.cli.Main %*
if not "%ERRORLEVEL%"=="1" exit /b %ERRORLEVEL%
rem A JVM that cannot start also exits with 1, which would mean "there are changes".
"%jdk%\bin\java.exe" --dry-run %flags% %OMNIRELAY_JAVA_OPTS% -cp "%dist%\lib\*" io.omnirelay.cli.Main >nul 2>&1
if "%ERRORLEVEL%"=="0" exit /b 1
>&2 echo omnirelay: Java cannot start. Check OMNIRELAY_JAVA_OPTS and JAVA_TOOL_OPTIONS.
exit /b 11

:no_distribution
>&2 echo omnirelay: this file must be in the bin folder of a distribution. In a checkout, build cli\target\dist with:
>&2 echo   mvn -Dquick -DskipTests -pl cli -am package
exit /b 11

:try_each
if not exist "%~1\" exit /b 0
pushd "%~1"
if errorlevel 1 exit /b 0
for /d %%d in (*) do call :try_java "%%~fd"
popd
exit /b 0

rem Sets jdk to the folder in the argument, if none was found yet and its release file names a version that is new enough.
:try_java
if defined jdk exit /b 0
if not exist "%~1\bin\java.exe" exit /b 0
if not exist "%~1\release" exit /b 0
set "version="
for /f "usebackq tokens=1,2 delims==" %%a in ("%~1\release") do if "%%a"=="JAVA_VERSION" set "version=%%b"
if not defined version exit /b 0
rem The value is in quotes, so the loop splits it as a text.
for /f "delims=.-+" %%m in (%version%) do if %%m GEQ %java_min% set "jdk=%~f1"
exit /b 0
