<?xml version="1.0" encoding="UTF-8"?>
<openbox_config xmlns="http://openbox.org/3.4/rc">
  <desktops><number>1</number></desktops>
  <theme>
    <font place="MenuItem"><name>Noto Sans</name><size>16</size></font>
  </theme>
  <menu><file>/usr/share/pariksha-kiosk/menu.xml</file></menu>
  <applications>
    <application class="Xmessage"><fullscreen>yes</fullscreen><focus>yes</focus></application>
  </applications>
  <mouse>
    <!-- Openbox takes its own bindings if this has none. -->
    <context name="Client"><mousebind button="Left" action="Press"><action name="Focus"/></mousebind></context>
  </mouse>
  <keyboard>
    <!-- Binding them anew at each change of layout would free all keys for a moment. -->
    <rebindOnMappingNotify>no</rebindOnMappingNotify>
    <!-- Windows+Space -->
    <keybind key="W-0x41">
      <action name="ShowMenu"><menu>keyboards</menu><position><x>center</x><y>center</y></position></action>
    </keybind>
    <!-- Windows+Alt+S, as in GNOME -->
    <keybind key="W-A-0x27">
      <action name="Execute"><command>/usr/lib/pariksha-kiosk/screen-reader</command></action>
    </keybind>
    <!-- Windows+Up and Windows+Down -->
    <keybind key="W-0x6f">
      <action name="Execute"><command>pactl set-sink-volume @DEFAULT_SINK@ +10%</command></action>
    </keybind>
    <keybind key="W-0x74">
      <action name="Execute"><command>pactl set-sink-volume @DEFAULT_SINK@ -10%</command></action>
    </keybind>
    <!-- Ctrl+Shift+Delete -->
    <keybind key="C-S-0x77">
      <action name="Execute"><command>touch /run/pariksha-kiosk/session/clear</command></action>
    </keybind>
    <!-- made by package -->
  </keyboard>
</openbox_config>
