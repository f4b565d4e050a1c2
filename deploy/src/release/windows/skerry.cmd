@echo off
rem Skerry launcher for Windows. Locates a JDK 25.
rem   SKERRY_JAVA        home directory of a JDK 25 to use instead of the detected one
rem   SKERRY_JAVA_OPTS   additional JVM options, for example -Xmx1g
rem Paths and arguments may contain special characters, so they are never arguments of "call", which would parse them
rem again, and delayed expansion is off.
setlocal EnableExtensions DisableDelayedExpansion
for %%d in ("%~dp0..") do set "_skerry_home=%%~fd"

set _skerry_jdk=
set "_skerry_try=%SKERRY_JAVA%"
call :try_jdk
set "_skerry_try=%JAVA_HOME%"
call :try_jdk
for %%d in (java.exe) do if not "%%~$PATH:d"=="" set "_skerry_try=%%~dp$PATH:d.."
call :try_jdk
for %%v in ("Eclipse Adoptium" Microsoft Java "Amazon Corretto" Zulu BellSoft) do (
  set "_skerry_try=%ProgramFiles%\%%~v"
  call :try_subdirectories
)
set "_skerry_try=%USERPROFILE%\.jdks"
call :try_subdirectories
if defined _skerry_jdk goto run
>&2 echo skerry: no JDK 25 found; install one (for example Temurin 25) or set SKERRY_JAVA to its home directory
exit /b 1

:run
rem The options are in a file and Java expands the class path, because a command has at most 8191 characters.
"%_skerry_jdk%\bin\java.exe" "@%_skerry_home%\bin\data-transfer.options" "@%_skerry_home%\bin\windows.options" "-Dskerry.home=%_skerry_home%" %SKERRY_JAVA_OPTS% -cp "%_skerry_home%\lib\cli\*" io.skerry.cli.Main %*
exit /b %ERRORLEVEL%

:try_subdirectories
if defined _skerry_jdk exit /b
if not exist "%_skerry_try%" exit /b
pushd "%_skerry_try%"
for /d %%d in (*25*) do (
  set "_skerry_try=%%~fd"
  call :try_jdk
)
popd
exit /b

rem Selects the directory in _skerry_try if it is the first with a JDK 25, according to its release file.
:try_jdk
if defined _skerry_jdk exit /b
if "%_skerry_try%"=="" exit /b
if not exist "%_skerry_try%\bin\java.exe" exit /b
if not exist "%_skerry_try%\release" exit /b
set _skerry_version=unknown
for /f "usebackq tokens=1,2 delims==" %%a in ("%_skerry_try%\release") do (
  if "%%a"=="JAVA_VERSION" set _skerry_version=%%b
)
if "%_skerry_version:~1,2%"=="25" set "_skerry_jdk=%_skerry_try%"
exit /b
